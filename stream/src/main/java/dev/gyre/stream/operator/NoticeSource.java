package dev.gyre.stream.operator;

import dev.gyre.core.Problem;
import java.util.List;
import java.util.Optional;

/**
 * An operator that contributes notices to the job's status, for example about dropped records. It is queried on the
 * worker's thread.
 */
public interface NoticeSource {
    /**
     * One operator's notice.
     *
     * @param count the number of records concerned since the worker started, or 0 if the notice is not about records
     * @param problem the code, and what happened and what to do. The text continues {@code 12 records of "name"}, or
     *     the name alone if the count is 0. It is empty if the notice only carries {@code slowest}
     * @param slowest the partition that holds back the watermark, if the operator generates watermarks
     */
    record Notice(long count, Problem problem, Optional<AbstractWatermarkGenerator.Slowest> slowest) {
        /** Creates a notice about records. */
        public Notice(long count, Problem problem) {
            this(count, problem, Optional.empty());
        }

        public String text() {
            return problem.text();
        }
    }

    /** Returns the current notices. */
    List<Notice> notices();
}
