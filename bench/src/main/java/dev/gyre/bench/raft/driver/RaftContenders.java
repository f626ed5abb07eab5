package dev.gyre.bench.raft.driver;

import dev.gyre.bench.BaselineClassPath;
import dev.gyre.bench.raft.RaftContender;
import dev.gyre.bench.raft.gyre.GyreRaft;
import java.util.List;
import java.util.Optional;

/** The variants of Gyre that are measured, in the order of the results. */
final class RaftContenders {
    /** The name of the variant with which the others are compared. */
    static final String OURS = "gyre";

    private RaftContenders() {}

    static List<RaftContender> all() {
        return List.of(GyreRaft.CONTENDER, GyreRaft.WITH_TLS);
    }

    /** Returns the contenders that pass messages by reference within one JVM. The others would use sockets there. */
    static List<RaftContender> byReference() {
        return List.of(GyreRaft.CONTENDER);
    }

    static Optional<RaftContender> named(String name) {
        return all().stream()
                .filter(contender -> contender.name().equals(BaselineClassPath.contender(name)))
                .findFirst();
    }
}
