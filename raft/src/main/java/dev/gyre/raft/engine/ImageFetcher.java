package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.Peers;
import dev.gyre.raft.admin.Promises;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/**
 * Fetches a snapshot from a follower, for a leader whose state has no frozen view. The follower keeps replicating while
 * it encodes, so the group keeps serving. The leader reads the snapshot before it relies on it, because the follower may
 * run another program.
 *
 * <p>What travels is the log index (8 bytes) and the snapshot.
 */
final class ImageFetcher {
    /** The first part is sent only when the whole state has been encoded. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Peers peers;
    private final RaftService<?> raft;
    private final Passes passes;
    private final StateHolder holder;
    private final Optional<Path> scratch;

    ImageFetcher(Peers peers, RaftService<?> raft, Passes passes, StateHolder holder, Optional<Path> scratch) {
        this.peers = peers;
        this.raft = raft;
        this.passes = passes;
        this.holder = holder;
        this.scratch = scratch;
    }

    /** Returns a follower's snapshot in the form in which it travels. */
    static Images.Encoded withIndex(Images.Encoded snapshot) {
        State.Image index = out -> new DataOutputStream(out).writeLong(snapshot.logIndex());
        return new Images.Encoded(snapshot.logIndex(), new PrefixedImage(index, snapshot.image()));
    }

    /** Returns a promise of a snapshot whose entries have all been delivered here. */
    Promise<Images.Encoded> fetch(String follower) {
        return Promises.andThen(attempt(() -> Spool.temporary(scratch)), spool -> {
            var delivered = Promises.andThen(download(follower, 0, 0, spool), size -> raft.read());
            return Promises.andThen(delivered, index -> attempt(() -> read(spool)))
                    .then(outcome -> outcome instanceof Outcome.Ok
                            ? Promise.of(outcome)
                            : Promises.andThen(delete(spool), deleted -> Promise.of(outcome)));
        });
    }

    private Promise<Long> download(String follower, long id, long offset, Spool spool) {
        return Promises.andThen(peers.readImage(follower, id, offset, TIMEOUT), part -> {
            var appended = attempt(() -> {
                try (var out = spool.append()) {
                    out.write(part.bytes());
                }
                return offset + part.bytes().length;
            });
            return Promises.andThen(
                    appended,
                    end -> end == part.size() ? Promises.ok(end) : download(follower, part.backup(), end, spool));
        });
    }

    private Images.Encoded read(Spool spool) throws IOException {
        try (var in = new DataInputStream(spool.read(0))) {
            long logIndex = in.readLong();
            var contents = holder.read((State.InMemory) holder.state(), in);
            if (contents.upload().isPresent()) {
                contents.upload().get().discard();
            }
            return new Images.Encoded(
                    logIndex,
                    new SpooledImage(
                            spool, Long.BYTES, OptionalLong.of(contents.state().sizeBytes())));
        }
    }

    private Promise<Boolean> delete(Spool spool) {
        return attempt(() -> {
            spool.delete();
            return true;
        });
    }

    private <T> Promise<T> attempt(Callable<T> work) {
        var promise = new Promise<T>();
        passes.inBackground(
                work,
                result -> promise.complete(result.toOutcome(
                        ErrorCode.ABORT,
                        failure -> RaftProblem.STATE_NOT_ENCODABLE.problem(Attempt.describe(failure)))));
        return promise;
    }
}
