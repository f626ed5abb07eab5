package dev.gyre.workloads.engine;

import dev.gyre.core.simulation.Letter;
import dev.gyre.workloads.json.Json;
import java.util.List;
import java.util.Optional;

/** Something that a node did: it sent a message, wrote an invalid line, or ended. */
public sealed interface NodeEvent {
    /** Returns the id of the node. */
    String node();

    /**
     * A message.
     *
     * @param line the line of output; empty for simulated nodes
     */
    record Sent(String node, Optional<Line> line, Letter letter) implements NodeEvent {
        /**
         * Returns the reply to {@code init} on behalf of a TCP server or a simulated node, which knows its id from the
         * start.
         */
        public static Sent initOk(Letter init) {
            var reply = Json.body("init_ok");
            init.msgId().ifPresent(id -> reply.put("in_reply_to", id));
            return new Sent(
                    init.dest(),
                    Optional.empty(),
                    Letter.ofBody(/* src= */ init.dest(), /* dest= */ init.src(), reply));
        }
    }

    /**
     * A line that is not a message.
     *
     * @param problem the reason, such as {@code is not JSON}
     */
    record BadLine(String node, Line line, String problem) implements NodeEvent {}

    /**
     * The end of a node, or of its output.
     *
     * @param how such as {@code exited with code 1}
     * @param cause the {@linkplain RunFailure#cause cause} for a simulated node, or an empty string
     * @param stack the stack trace with which a simulated node ended, or an empty list
     */
    record Ended(String node, String how, String cause, List<String> stack) implements NodeEvent {
        /** Creates the event without a stack trace. */
        public Ended(String node, String how) {
            this(node, how, "", List.of());
        }
    }

    /**
     * A line of a node's output.
     *
     * @param number counted from 1
     * @param text the line without its line feed, or the beginning of a very long one
     */
    record Line(long number, String text) {}
}
