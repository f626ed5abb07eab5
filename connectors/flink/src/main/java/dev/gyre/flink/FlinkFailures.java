package dev.gyre.flink;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.api.PermanentFailure;
import org.apache.flink.runtime.execution.SuppressRestartsException;
import org.apache.flink.util.InstantiationUtil;
import org.apache.flink.util.SerializedThrowable;

/** The translation of a job's failures for Flink, which decides by their class whether to restart the job. */
final class FlinkFailures {
    private FlinkFailures() {}

    /** Returns an exception that ends the Flink job if a restart cannot cure {@code failure}; otherwise the failure. */
    static RuntimeException of(RuntimeException failure) {
        if (!(failure instanceof InvariantViolation)
                && PermanentFailure.in(failure).isEmpty()) {
            return failure;
        }
        // The job manager learns the class of an exception only if all of its causes can be serialized.
        return new SuppressRestartsException(
                InstantiationUtil.isSerializable(failure) ? failure : new SerializedThrowable(failure));
    }
}
