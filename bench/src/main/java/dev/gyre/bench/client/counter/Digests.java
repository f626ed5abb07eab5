package dev.gyre.bench.client.counter;

import dev.gyre.bench.client.WrongResult;
import dev.gyre.bench.raft.AppliedDigest;
import java.util.List;

/** The check of a replicated counter's result. */
final class Digests {
    private Digests() {}

    /** Throws {@link WrongResult} unless all replicas have the same digest, with a count that the writes explain. */
    static void verify(List<AppliedDigest> replicas, long acknowledged, long sent) {
        if (replicas.stream().distinct().count() != 1) {
            throw new WrongResult("the replicas differ: " + replicas);
        }
        long count = replicas.getFirst().count();
        if (count < acknowledged || count > sent) {
            throw new WrongResult("the replicas have applied %d commands, but %d were sent and %d acknowledged"
                    .formatted(count, sent, acknowledged));
        }
    }
}
