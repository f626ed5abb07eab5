package dev.gyre.replica.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Timer;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.state.EntryFormat;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Collects the requests of all sessions that a leader receives in one turn of its node, and proposes them as one entry.
 * A request then pays for neither a proposal nor a record of the log of its own, at any member.
 */
final class Turns {
    /** An entry of this size does not delay heartbeats for long. A larger request has an entry of its own. */
    private static final int MAX_BYTES = 256 << 10;

    /** An entry is applied in one step, which is to take no longer than for the largest request. */
    private static final int MAX_COMMANDS = ReplicaProtocol.WINDOW;

    private final Function<Entry.Turn, Promise<Wire>> proposer;
    private final int roomBytes;
    private final Timer turnEnd;
    private List<Entry.Commands> requests = new ArrayList<>();
    private List<Promise<Wire>> replies = new ArrayList<>();
    private long bytes;
    private int commands;

    Turns(NodeContext<?, Runnable> node, int maxEntryBytes, Function<Entry.Turn, Promise<Wire>> proposer) {
        this.proposer = proposer;
        roomBytes = Math.min(MAX_BYTES, maxEntryBytes) - EntryFormat.TURN_OVERHEAD_BYTES;
        turnEnd = node.timers().after(Duration.ZERO, this::flush);
        turnEnd.cancel();
    }

    /** Adds a request to the next entry, and returns a promise of its answers. */
    Promise<Wire> add(Entry.Commands request) {
        int size = EntryFormat.sizeInTurn(request);
        int count = Math.max(1, request.commands().size());
        if (bytes + size > roomBytes || commands + count > MAX_COMMANDS) {
            flush();
        }
        if (requests.isEmpty()) {
            turnEnd.reset();
        }
        bytes += size;
        commands += count;
        requests.add(request);
        replies.add(new Promise<>());
        return replies.getLast();
    }

    /** Proposes the requests that have been collected, if there are any. */
    void flush() {
        if (requests.isEmpty()) {
            return;
        }
        var turn = new Entry.Turn(requests);
        var waiting = replies;
        requests = new ArrayList<>();
        replies = new ArrayList<>();
        bytes = 0;
        commands = 0;
        proposer.apply(turn).whenDone(outcome -> {
            for (int i = 0; i < waiting.size(); i++) {
                waiting.get(i)
                        .complete(
                                outcome instanceof Outcome.Ok<Wire>(Wire.TurnAnswers(var answers))
                                        ? new Outcome.Ok<>(answers.get(i))
                                        : outcome);
            }
        });
    }
}
