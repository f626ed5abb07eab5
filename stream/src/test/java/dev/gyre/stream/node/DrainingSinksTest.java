package dev.gyre.stream.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.operator.AbstractWatermarkGenerator;
import dev.gyre.stream.operator.NoticeSource;
import dev.gyre.stream.stage.OperatorNotice;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DrainingSinksTest {
    @Test
    void suspensionEndsTheWaitOfAWatermarkButKeepsOtherNotices() {
        var suspect = OperatorProblem.TIMESTAMP_UNIT_SUSPECT.problem("has seconds");
        var slowest = new AbstractWatermarkGenerator.Slowest("quiet", 1, 2, 3);
        var last = new OperatorNotice("in", new NoticeSource.Notice(0, suspect, Optional.of(slowest)));

        assertThat(new DrainingSinks(List.of(), List.of(last), 0).notices(0))
                .containsExactly(new OperatorNotice("in", new NoticeSource.Notice(0, suspect)));
    }
}
