package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.async.Outcomes;
import java.util.function.Function;

/**
 * Internal. A reader of a snapshot that was taken in one store, by a job that is now configured with another. The
 * snapshot is usually still in the first. It is in the second if the user has moved the files, or renamed the server.
 *
 * @hidden
 */
@Internal
public final class FallbackReader {
    private SnapshotStore preferred;
    private SnapshotStore other;

    /** Creates a reader that tries {@code recorded} first. */
    public FallbackReader(SnapshotStore recorded, SnapshotStore configured) {
        this.preferred = recorded;
        this.other = configured;
    }

    /** Reads from the store that has answered last, and from the other if that fails. */
    public Promise<byte[]> read(Function<SnapshotStore, Promise<byte[]>> read) {
        var first = preferred;
        var second = other;
        return read.apply(first)
                .then(outcome -> Outcomes.error(outcome)
                        .map(firstError -> read.apply(second).then(retried -> {
                            var secondError = Outcomes.error(retried);
                            if (secondError.isEmpty()) {
                                preferred = second;
                                other = first;
                                return Promise.of(retried);
                            }
                            return Promise.of(Outcome.<byte[]>of(both(firstError, secondError.get())));
                        }))
                        .orElseGet(() -> Promise.of(outcome)));
    }

    /** The object counts as missing only if both stores say so. */
    private static RpcError both(RpcError first, RpcError second) {
        var code = first.code().equals(ErrorCode.KEY_DOES_NOT_EXIST) ? second.code() : first.code();
        return new RpcError(
                code,
                "the location of snapshots has changed, and the last one can be read in neither place: " + first.text()
                        + "; " + second.text() + ". Make the previous location readable, or return to it");
    }
}
