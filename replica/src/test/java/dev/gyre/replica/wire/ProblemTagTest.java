package dev.gyre.replica.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import org.junit.jupiter.api.Test;

class ProblemTagTest {
    private static RpcError atClient(RpcError refusal) {
        var withheld = Command.Withheld.by(refusal);
        return new Answer.Refused(withheld.code(), withheld.text()).toError();
    }

    @Test
    void codeTravelsAtTheEndOfTheText() {
        var refusal = new RpcError(ErrorCode.ABORT, RaftProblem.STATE_QUOTA_EXCEEDED.problem("42"));
        assertThat(Command.Withheld.by(refusal).text()).isEqualTo("42 [problem=state-quota-exceeded]");
        assertThat(atClient(refusal).problem()).isEqualTo(refusal.problem());
        assertThat(atClient(refusal).isDefinite()).isTrue();
    }

    @Test
    void codeSurvivesWhenTheTextIsCutOff() {
        var error = atClient(new RpcError(ErrorCode.ABORT, new Problem("of-a-later-release", "x".repeat(5000))));
        assertThat(error.problem().code()).isEqualTo("of-a-later-release");
        assertThat(error.text()).matches("x{1900,2000}");
    }

    @Test
    void textWithoutACodeIsUnchanged() {
        assertThat(atClient(new RpcError(ErrorCode.ABORT, "not in [no-leader]")).problem())
                .isEqualTo(Problem.unclassified("not in [no-leader]"));
    }
}
