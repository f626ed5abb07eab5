package dev.gyre.workloads.operator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.workloads.json.Json;
import java.util.Set;
import java.util.TreeSet;

/** Asks node processes for their Raft status until each has reported that it holds the replicated data. */
final class CatchUpPoller {
    private final Operator operator;
    private final Set<String> caughtUp = new TreeSet<>();

    CatchUpPoller(Operator operator) {
        this.operator = operator;
    }

    /** Forgets what a node has reported, and polls it. Call it at the start, and when a node that had caught up is wiped. */
    void watch(String node) {
        caughtUp.remove(node);
        operator.later(() -> operator.ask(node, Json.body("raft_status"), reply -> {
            if (reply.filter(CatchUpPoller::showsData).isPresent()) {
                caughtUp.add(node);
            } else {
                watch(node);
            }
        }));
    }

    /** Returns whether a node has caught up since it was last wiped. It may be down or lagging now. */
    boolean hasCaughtUp(String node) {
        return caughtUp.contains(node);
    }

    /** A node reports a problem for as long as it lacks entries that it may have acknowledged before a wipe. */
    private static boolean showsData(ObjectNode status) {
        return status.path("appliedIndex").asLong() > 0
                && status.path("problems").isEmpty();
    }
}
