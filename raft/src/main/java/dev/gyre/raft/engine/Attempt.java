package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.core.StorageException;
import dev.gyre.core.disk.DiskError;
import dev.gyre.core.log.FailureText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The result of work that has run elsewhere: its value, or whatever it threw. */
public final class Attempt<T extends @Nullable Object> {
    private final Supplier<T> value;
    private final @Nullable Throwable failure;

    private Attempt(Supplier<T> value, @Nullable Throwable failure) {
        this.value = value;
        this.failure = failure;
    }

    /** Runs work. It catches errors too, except for the exhaustion of the heap, after which nothing is reliable. */
    public static <T extends @Nullable Object> Attempt<T> of(Callable<T> work) {
        try {
            T result = work.call();
            return new Attempt<>(() -> result, null);
        } catch (OutOfMemoryError fatal) {
            throw fatal;
        } catch (Exception | Error failure) {
            return new Attempt<>(() -> rethrow(failure), failure);
        }
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // It never returns.
    private static <T> T rethrow(Throwable failure) {
        switch (failure) {
            case RuntimeException unchecked -> throw unchecked;
            case Error error -> throw error;
            default -> throw new IllegalStateException(describe(failure), failure);
        }
    }

    /**
     * Returns a failure as the end of a sentence that readers may see. The name of its class is left out where it explains nothing,
     * and so is a message that may quote a command or the state. That of an I/O error of the JDK names a file or a fault of the disk.
     */
    public static String describe(Throwable failure) {
        if (failure instanceof RpcError error) {
            return error.text();
        }
        if (failure instanceof InvariantViolation || failure.getClass() == IOException.class) {
            return String.valueOf(failure.getMessage());
        }
        var cause = failure instanceof UncheckedIOException unchecked ? unchecked.getCause() : failure;
        return cause instanceof IOException && cause.getClass().getName().startsWith("java.")
                ? failure.toString()
                : FailureText.of(failure);
    }

    /** Returns the exception that stops a node for a failure. A full disk is no defect of the program. */
    static RuntimeException fatal(String what, Throwable failure) {
        var text = what + ": " + describe(failure);
        return failure instanceof IOException io && DiskError.of(io) == DiskError.FULL
                ? new StorageException(
                        StorageException.Kind.FULL, text + ". Free some disk space and restart the node", failure)
                : new InvariantViolation(text, failure);
    }

    /** Returns the value, or throws what the work has thrown. */
    public T get() {
        return value.get();
    }

    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** Returns the value, or an error that explains the failure. */
    Outcome<T> toOutcome(ErrorCode code, Function<Throwable, Problem> explanation) {
        return failure == null ? new Outcome.Ok<>(get()) : Outcome.of(new RpcError(code, explanation.apply(failure)));
    }
}
