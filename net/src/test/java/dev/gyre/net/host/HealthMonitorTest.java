package dev.gyre.net.host;

import static dev.gyre.net.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.health.Health;
import dev.gyre.core.health.Severity;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class HealthMonitorTest {
    @Test
    void aCheckThatThrowsIsAProblemUntilItSucceedsAgain() {
        var isBroken = new AtomicBoolean(true);
        Supplier<Optional<X509Certificate>> certificates = () -> {
            if (isBroken.get()) {
                throw new IllegalStateException("the key store is closed");
            }
            return Optional.empty();
        };
        var health = new Health(System::nanoTime, Health.DEFAULT_STALL_TIMEOUT);

        try (var monitor = new HealthMonitor("n0", health, certificates, Optional::empty)) {
            monitor.start();
            await().until(() -> !monitor.findings(Severity.WARNING).isEmpty());
            assertThat(monitor.findings(Severity.WARNING))
                    .singleElement()
                    .asString()
                    .contains("[health-check-failed]", "the key store is closed");
            assertThat(monitor.notReadyReasons()).isEmpty();

            isBroken.set(false);
            await().until(() -> monitor.findings(Severity.WARNING).isEmpty());
        }
    }
}
