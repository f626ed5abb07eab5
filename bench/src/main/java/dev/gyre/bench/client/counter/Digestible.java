package dev.gyre.bench.client.counter;

import dev.gyre.bench.raft.AppliedDigest;

/** A machine whose state can be compared with that of other replicas. */
interface Digestible {
    /** Returns a count and a checksum of the state. */
    AppliedDigest applied();
}
