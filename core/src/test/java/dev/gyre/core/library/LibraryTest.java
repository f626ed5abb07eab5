package dev.gyre.core.library;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LibraryTest {
    private static final Library LIBRARY =
            new Library("Example", "4.2.7", "com.example:bom", "4.3.1", "example.version");

    @ParameterizedTest
    @ValueSource(strings = {"3.10.9", "4.1.118.Final", "4.2", "4.2.6-SNAPSHOT"})
    void olderVersionIsRefusedWithTheRemedy(String version) {
        assertThatIllegalStateException()
                .isThrownBy(() -> LIBRARY.require("example-core", version))
                .withMessageContainingAll(
                        "Example 4.2.7",
                        "example-core " + version,
                        "<example.version>4.3.1</example.version>",
                        "com.example:bom:4.3.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.2.7", "4.2.7.Final", "4.2.10-vendor-1", "4.10", "10.0.0", "unknown"})
    void laterOrUnknownVersionIsAccepted(String version) {
        assertThatCode(() -> LIBRARY.require("example-core", version)).doesNotThrowAnyException();
    }
}
