package dev.gyre.core.explain;

import java.util.Optional;
import java.util.function.LongSupplier;

/** The purpose for which a failed run is repeated: to record it, or to give it another future from some time on. */
public final class Rerun {
    private final Optional<Recorder> recorder;
    private final long sharedNanos;
    private final int future;

    private Rerun(Optional<Recorder> recorder, long sharedNanos, int future) {
        this.recorder = recorder;
        this.sharedNanos = sharedNanos;
        this.future = future;
    }

    /** Returns an exact repetition that reports to {@code recorder}. */
    public static Rerun recorded(Recorder recorder) {
        return new Rerun(Optional.of(recorder), Long.MAX_VALUE, 0);
    }

    /** Returns a run that is the same up to and including {@code sharedNanos}, and then has other random numbers. */
    public static Rerun diverging(long sharedNanos, int future) {
        return new Rerun(Optional.empty(), sharedNanos, future);
    }

    /** Starts the run. */
    public void start(LongSupplier nowNanos) {
        recorder.ifPresent(it -> it.useClock(nowNanos));
    }

    /** Returns the recorder, if the run is recorded. */
    public Optional<Recorder> recorder() {
        return recorder;
    }

    /** Returns whether a time belongs to the part that is repeated exactly. No fault may begin later. */
    public boolean shares(long atNanos) {
        return atNanos <= sharedNanos;
    }

    /** Returns the number that selects the random numbers after the shared part. */
    public int future() {
        return future;
    }
}
