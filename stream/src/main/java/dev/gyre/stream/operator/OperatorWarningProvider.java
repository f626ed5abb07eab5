package dev.gyre.stream.operator;

import java.util.Optional;

/** An operator that lets records go, or waits: whoever asks how the job stands is told. For the worker's thread. */
public interface OperatorWarningProvider {
    /**
     * Something to tell.
     *
     * @param count how many records it is about, since the worker has begun; 0: it is about none
     * @param text what has become of them, and what to do; goes on behind "12 records of "name"", or behind the name alone. Empty: nothing
     * @param slowest for which partition time waits here, if this tells time
     */
    record Notice(long count, String text, Optional<AbstractWatermarkGenerator.Slowest> slowest) {
        /** Of what has become of records. */
        public Notice(long count, String text) {
            this(count, text, Optional.empty());
        }
    }

    /** What there is to tell now; nothing, mostly. */
    Optional<Notice> notice();
}
