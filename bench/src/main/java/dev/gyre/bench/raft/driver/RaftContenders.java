package dev.gyre.bench.raft.driver;

import dev.gyre.bench.BaselineClassPath;
import dev.gyre.bench.raft.RaftContender;
import dev.gyre.bench.raft.gyre.GyreRaft;
import dev.gyre.bench.raft.peer.JGroupsRaft;
import dev.gyre.bench.raft.peer.MicroRaft;
import dev.gyre.bench.raft.peer.SofaJRaft;
import java.util.List;
import java.util.Optional;

/** The Raft implementations that are measured, in the order of the results. */
final class RaftContenders {
    /** What ours is called; the ratio of each row is its figure by the best peer's. */
    static final String OURS = "gyre";

    private RaftContenders() {}

    static List<RaftContender> all() {
        return List.of(
                GyreRaft.CONTENDER, GyreRaft.WITH_TLS, MicroRaft.CONTENDER, JGroupsRaft.CONTENDER, SofaJRaft.CONTENDER);
    }

    /** Returns the contenders that pass messages by reference within one JVM. The others would use sockets there. */
    static List<RaftContender> byReference() {
        return List.of(GyreRaft.CONTENDER, MicroRaft.CONTENDER);
    }

    static Optional<RaftContender> named(String name) {
        return all().stream()
                .filter(contender -> contender.name().equals(BaselineClassPath.contender(name)))
                .findFirst();
    }
}
