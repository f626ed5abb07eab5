package dev.gyre.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.gyre.testsupport.CapturedLog;
import dev.gyre.testsupport.HostileText;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LocationAwareLogger;

@Isolated
class SafeLoggerTest {
    private final Logger log = SafeLogger.of(SafeLoggerTest.class);

    @Sweep
    @Test
    void anyTextBecomesOneBoundedLine() {
        Seeds.of(100, 2_000).forEachRandom(random -> {
            var text = HostileText.of(random, random.nextInt(3 * LogText.MAX_LINE));

            var line = LogText.line("first " + text + " last");

            assertThat(HostileText.isHarmless(line)).isTrue();
            assertThat(line)
                    .hasLineCount(1)
                    .hasSizeLessThanOrEqualTo(LogText.MAX_LINE)
                    .startsWith("first \\nFORGED\\u001b[2J")
                    .endsWith(" last");
            assertThat(LogText.line(line)).isEqualTo(line);
            assertThat(HostileText.isHarmless(LogText.of(text) + LogText.abridge(text, random.nextInt(100))))
                    .isTrue();
        });
    }

    @Sweep
    @Test
    void everyWayToLogEscapesMessagesCausesAndSuppressedExceptions() {
        Seeds.of(10, 100).forEachRandom(random -> {
            var text = HostileText.of(random, random.nextBoolean() ? 100 : 100_000);
            var cause = new IOException(text);
            var failure = new IllegalStateException("plain", cause);
            failure.addSuppressed(new IllegalArgumentException(text));
            cause.initCause(failure);

            var logged = CapturedLog.during(() -> {
                        log.warn(text);
                        log.warn("{} and {}", text, text);
                        log.atLevel(Level.WARN).log("{}", text);
                        log.error(text, failure);
                    })
                    .text();

            assertThat(HostileText.isHarmless(logged)).isTrue();
            assertThat(logged.lines()).allMatch(line -> line.length() < LogText.MAX_LINE + 200);
            assertThat(logged)
                    .contains(
                            "Caused by: java.io.IOException: \\nFORGED",
                            "Suppressed: java.lang.IllegalArgumentException: \\nFORGED",
                            "at dev.gyre.core.log.SafeLoggerTest");
        });
    }

    @Test
    void harmlessMessageAndExceptionReachTheBackendUnchanged() {
        var backend = mock(LocationAwareLogger.class);
        when(backend.isWarnEnabled()).thenReturn(true);
        var failure = new IOException("the disk is full");

        new SafeLogger(backend).warn("{} cannot write", "Zürich", failure);

        verify(backend)
                .log(
                        null,
                        SafeLogger.class.getName(),
                        LocationAwareLogger.WARN_INT,
                        "Zürich cannot write",
                        null,
                        failure);
    }
}
