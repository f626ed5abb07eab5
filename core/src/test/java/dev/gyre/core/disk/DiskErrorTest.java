package dev.gyre.core.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskErrorTest {
    private static final String MISLEADING_NAME = "/reports/quota exceeded (1).txt";

    @ParameterizedTest
    @CsvSource({
        "No space left on device, FULL",
        "Disk quota exceeded, FULL",
        "Quota exceeded, FULL",
        "There is not enough space on the disk, FULL",
        "Read-only file system, DENIED",
        "Permission denied, DENIED",
        "Input/output error, OTHER",
        ", OTHER"
    })
    void reasonDecidesAndTheNameOfTheFileDoesNot(String reason, DiskError expected) {
        assertThat(DiskError.of(new IOException(reason))).isEqualTo(expected);
        assertThat(DiskError.of(new FileSystemException(MISLEADING_NAME, null, reason)))
                .isEqualTo(expected);
        assertThat(DiskError.of(new FileNotFoundException(MISLEADING_NAME + " (" + reason + ")")))
                .isEqualTo(expected);
    }

    @Test
    void deniedAccessIsRecognizedByItsType() {
        assertThat(DiskError.of(new AccessDeniedException(MISLEADING_NAME))).isEqualTo(DiskError.DENIED);
    }
}
