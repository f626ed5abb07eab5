package dev.gyre.workloads.result;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.history.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

class FindingsTest {
    private static String headline(ErrorCode code) {
        var findings = new Findings();
        findings.addStall(
                new RecoveryCheck.Violation(RecoveryCheck.NO_RECOVERY, "stalled"),
                List.of(new Operation<>(0, 0, "read", 0, Outcome.of(new RpcError(code, "no key")), 1)));
        return findings.sentences().getFirst();
    }

    @Test
    void nodesThatUnderstandNoRequestAreNotSaidToStall() {
        assertThat(headline(ErrorCode.MALFORMED_REQUEST)).contains("no key");
        assertThat(headline(ErrorCode.TEMPORARILY_UNAVAILABLE)).isEqualTo("stalled");
    }
}
