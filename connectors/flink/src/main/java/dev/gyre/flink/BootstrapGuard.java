package dev.gyre.flink;

import org.apache.flink.runtime.execution.Environment;
import org.apache.flink.state.api.runtime.SavepointEnvironment;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamingRuntimeContext;
import org.apache.flink.streaming.runtime.tasks.StreamTask;
import org.apache.flink.util.function.ThrowingRunnable;

/**
 * A guard that fails a conversion if one of its operators does not complete. Flink's State Processor API runs each such {@link
 * StreamOperator} on a thread of its own and discards what it throws. The job would then hang, or write a savepoint without the
 * operator's state.
 */
final class BootstrapGuard {
    /** Belongs to the thread, because Flink creates two instances of the operator on it, and gives only one the input. */
    private static final ThreadLocal<Boolean> HAS_OUTCOME = ThreadLocal.withInitial(() -> false);

    private BootstrapGuard() {}

    /** Runs a step of the operator in {@code task}. */
    static void run(StreamTask<?, ?> task, ThrowingRunnable<Exception> step) throws Exception {
        var real = realEnvironment(task);
        try {
            step.run();
        } catch (Exception | Error e) {
            HAS_OUTCOME.set(true);
            real.failExternally(e);
            throw e;
        }
    }

    /** Runs the step that writes the operator's state. */
    static void complete(StreamTask<?, ?> task, ThrowingRunnable<Exception> step) throws Exception {
        run(task, step);
        HAS_OUTCOME.set(true);
    }

    /** Fails the job if Flink's own code has ended the operator early. */
    static void close(StreamTask<?, ?> task) throws ReflectiveOperationException {
        if (!HAS_OUTCOME.get()) {
            realEnvironment(task)
                    .failExternally(
                            new IllegalStateException(
                                    "Flink has ended a task of the conversion before its state was"
                                            + " written, and gives no cause. Check the settings of the state backend, and the task manager's log"));
        }
    }

    /** Returns the environment of the job's task. The operator is given a substitute, which cannot fail the job. */
    private static Environment realEnvironment(StreamTask<?, ?> task) throws ReflectiveOperationException {
        var context = field(SavepointEnvironment.class, "ctx", task.getEnvironment());
        return (Environment) field(StreamingRuntimeContext.class, "taskEnvironment", context);
    }

    private static Object field(Class<?> type, String name, Object owner) throws ReflectiveOperationException {
        var field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
