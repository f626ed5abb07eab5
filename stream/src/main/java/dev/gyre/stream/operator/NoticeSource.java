package dev.gyre.stream.operator;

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
     * @param text what happened and what to do, or an empty string. It continues {@code 12 records of "name"}, or the
     *     name alone if the count is 0. The part before its first comma or colon identifies the kind of notice, and
     *     must not vary
     * @param slowest the partition that holds back the watermark, if the operator generates watermarks
     */
    record Notice(long count, String text, Optional<AbstractWatermarkGenerator.Slowest> slowest) {
        /** Creates a notice about records. */
        public Notice(long count, String text) {
            this(count, text, Optional.empty());
        }
    }

    /** Returns the current notice, if there is anything to report. */
    Optional<Notice> notice();

    /** Returns all current notices. An operator that can have several overrides this. */
    default List<Notice> notices() {
        return notice().stream().toList();
    }
}
