package dev.gyre.maelstrom.killtests;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.engine.NodeLifecycle;
import dev.gyre.workloads.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A client that continuously adds to and reads the totals of many keys. The keys are spread over the key groups, so
 * replies for all keys show that the whole job is processing records. Each total is checked against its possible
 * values.
 */
final class Questioner {
    private static final long TIMEOUT_NANOS = 500_000_000L;
    private static final long PAUSE_NANOS = 10_000_000L;

    private final Timeline timeline;
    private final NodeLifecycle nodes;
    private final List<Key> keys = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private int turn;

    /** A key with the known bounds of its total. Every add increments it by 1. */
    private static final class Key {
        final String name;
        long acknowledged;
        long attempted;
        /** The time at which the latest answered request was sent. */
        long answeredNanos = -1;

        Key(String name) {
            this.name = name;
        }
    }

    Questioner(Timeline timeline, NodeLifecycle nodes, int keys) {
        this.timeline = timeline;
        this.nodes = nodes;
        for (int i = 0; i < keys; i++) {
            this.keys.add(new Key("key-" + i));
        }
    }

    void start() {
        keys.forEach(this::add);
    }

    private Optional<String> anyNode() {
        var live = nodes.live();
        turn++;
        return live.isEmpty() ? Optional.empty() : Optional.of(live.get(turn % live.size()));
    }

    private void add(Key key) {
        var node = anyNode();
        if (node.isEmpty()) {
            timeline.after(PAUSE_NANOS, () -> add(key));
            return;
        }
        key.attempted++;
        var request = Json.body("add").put("key", key.name).put("value", 1);
        nodes.ask(node.get(), request, TIMEOUT_NANOS, reply -> {
            if (isOf(reply, "add_ok")) {
                key.acknowledged++;
            }
            timeline.after(PAUSE_NANOS, () -> ask(key));
        });
    }

    private void ask(Key key) {
        var node = anyNode();
        if (node.isEmpty()) {
            timeline.after(PAUSE_NANOS, () -> ask(key));
            return;
        }
        long askedNanos = timeline.nowNanos();
        long least = key.acknowledged;
        nodes.ask(node.get(), Json.body("total").put("key", key.name), TIMEOUT_NANOS, reply -> {
            if (isOf(reply, "total_ok")) {
                key.answeredNanos = askedNanos;
                long total = reply.orElseThrow().path("value").asLong();
                if (total < least || total > key.attempted) {
                    violations.add(key.name + " is told to be " + total + " with " + least
                            + " adds acknowledged before and " + key.attempted + " attempted");
                }
            }
            timeline.after(PAUSE_NANOS, () -> add(key));
        });
    }

    private static boolean isOf(Optional<ObjectNode> reply, String type) {
        return reply.filter(body -> body.path("type").asText().equals(type)).isPresent();
    }

    /** Returns whether every key has a reply to a request that was sent after {@code nanos}. */
    boolean isAnsweredSince(long nanos) {
        return keys.stream().allMatch(key -> key.answeredNanos >= nanos);
    }

    /** Returns descriptions of the impossible totals that were read. */
    List<String> violations() {
        return violations;
    }

    /** Returns the number of acknowledged adds. */
    long acknowledged() {
        return keys.stream().mapToLong(key -> key.acknowledged).sum();
    }
}
