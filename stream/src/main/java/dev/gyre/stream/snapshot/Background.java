package dev.gyre.stream.snapshot;

import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import java.util.concurrent.Callable;

/**
 * Internal. A runner of blocking work, such as {@link dev.gyre.core.NodeContext#background}.
 *
 * @hidden
 */
@Internal
public interface Background {
    /** Runs the work on the calling thread, for callers that may block. */
    Background INLINE = new Background() {
        @Override
        public <T> Promise<T> run(Callable<T> work) {
            return Promise.of(Outcome.attempt(work));
        }
    };

    /** Starts {@code work}, and returns a promise that is completed on the calling thread. */
    <T> Promise<T> run(Callable<T> work);
}
