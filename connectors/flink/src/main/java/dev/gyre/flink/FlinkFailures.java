package dev.gyre.flink;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.StorageException;
import dev.gyre.stream.api.PermanentFailure;
import org.apache.flink.runtime.execution.SuppressRestartsException;
import org.apache.flink.util.InstantiationUtil;
import org.apache.flink.util.SerializedThrowable;

/** The translation of a job's failures for Flink, which decides by their class whether to restart the job. */
final class FlinkFailures {
    private FlinkFailures() {}

    /** Runs the job's code, and translates what it throws. */
    static void translating(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            throw of(e);
        }
    }

    /** Returns an exception that ends the Flink job if a restart cannot cure {@code failure}; otherwise the failure. */
    static RuntimeException of(RuntimeException failure) {
        if (!(failure instanceof InvariantViolation)
                && PermanentFailure.in(failure).isEmpty()
                && !isCorruption(failure)) {
            return failure;
        }
        // The job manager learns the class of an exception only if all of its causes can be serialized.
        return new SuppressRestartsException(
                InstantiationUtil.isSerializable(failure) ? failure : new SerializedThrowable(failure));
    }

    /** Returns whether the cause is malformed input or corrupt data, which a replay would meet again. */
    private static boolean isCorruption(Throwable failure) {
        return failure.getCause() instanceof StorageException storage
                && storage.kind() == StorageException.Kind.CORRUPT;
    }
}
