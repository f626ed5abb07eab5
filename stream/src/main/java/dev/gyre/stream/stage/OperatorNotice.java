package dev.gyre.stream.stage;

import dev.gyre.core.Problem;
import dev.gyre.stream.operator.NoticeSource;
import java.util.List;

/**
 * A notice for the job's status, together with the operator that it comes from.
 *
 * @param operator the operator's name; for a watermark generator, the name of its source
 */
public record OperatorNotice(String operator, NoticeSource.Notice notice) {
    /** Returns the notice as the status shows it, for the given number of records. */
    public Problem finding(long count) {
        return new Problem(
                notice.problem().code(),
                (count == 0 ? "" : count + " records of ") + "\"" + operator + "\" " + notice.text());
    }

    /** Returns the notices of one worker as the status shows them. */
    public static List<Problem> findings(List<OperatorNotice> notices) {
        return notices.stream()
                .filter(one -> !one.notice.text().isEmpty())
                .map(one -> one.finding(one.notice.count()))
                .toList();
    }
}
