package dev.gyre.core.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.core.Version;
import org.junit.jupiter.api.Test;

class JacksonVersionTest {
    private static Version databind(int minor) {
        return new Version(2, minor, 0, null, "com.fasterxml.jackson.core", "jackson-databind");
    }

    @Test
    void coreThatIsOlderThanDatabindIsReported() {
        var core = new Version(2, 18, 2, null, "com.fasterxml.jackson.core", "jackson-core");

        assertThat(JacksonVersion.mismatch(core, databind(18))).isEmpty();
        assertThat(JacksonVersion.mismatch(core, databind(22)).orElseThrow())
                .contains("2.18.2", "2.22.0", "jackson-bom");
    }

    @Test
    void versionThatIsTooOldIsRefusedWithTheRemedy() {
        JacksonVersion.check(databind(17));

        assertThatIllegalStateException()
                .isThrownBy(() -> JacksonVersion.check(databind(16)))
                .withMessageContainingAll("jackson-databind 2.16.0", "jackson-bom.version");
    }
}
