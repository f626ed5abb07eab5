package dev.gyre.stream.operator;

import dev.gyre.core.log.FailureText;
import dev.gyre.raft.core.Notice;
import dev.gyre.stream.api.FailedRecord;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.errors.FailureShare;
import dev.gyre.stream.state.DisplayText;
import java.util.ArrayList;
import java.util.List;

/** The base class of the operators behind {@code onError}. It counts the failed records, and reports them in the job's status. */
abstract class FailureGuard extends Operator implements NoticeSource {
    /** The most characters of a failure's description, which has room for a path and a reason. */
    private static final int MAX_REASON = 400;

    /** Whether failed records are passed downstream rather than dropped. */
    final boolean diverts;

    final FailureShare share;
    private long count;
    private String lastReason = "";

    FailureGuard(Operator next, boolean diverts, FailureShare share) {
        super(next);
        this.diverts = diverts;
        this.share = share;
    }

    final void countFailure(FailedRecord<Object> failed) {
        count++;
        var origin = failed.record() instanceof RawRecord input ? input.origin() + ": " : "";
        lastReason = DisplayText.of(origin + FailureText.of(failed.exception()), MAX_REASON);
        share.fail(lastReason);
    }

    final long divertedRecords() {
        return diverts ? count : 0;
    }

    @Override
    public final long failedRecords() {
        return count;
    }

    @Override
    public final void end() {
        share.end();
        next.end();
    }

    @Override
    public final List<Notice> notices() {
        var notices = new ArrayList<Notice>();
        if (count > 0) {
            var code = diverts ? OperatorProblem.FAILED_RECORDS_DIVERTED : OperatorProblem.FAILED_RECORDS_SKIPPED;
            var text = (diverts ? "failed and were diverted" : "failed and were skipped") + ", most recently "
                    + lastReason;
            notices.add(new Notice(count, code.problem(text)));
        }
        share.excess().ifPresent(excess -> notices.add(new Notice(0, excess)));
        return notices;
    }
}
