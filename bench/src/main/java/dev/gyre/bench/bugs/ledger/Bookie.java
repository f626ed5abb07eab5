package dev.gyre.bench.bugs.ledger;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.ListOp;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A node that stores entries. A reply waits until everything that it reveals is durable. */
final class Bookie implements Service<Msg, Void> {
    /** A record of the journal: the highest ledger that is fenced, and possibly a new entry. */
    record Change(long fenced, Msg.@Nullable Add add) {}

    private final Map<Long, SortedMap<Long, List<ListOp>>> ledgers = new HashMap<>();
    private final Journal<Change> journal;
    private long fenced;

    Bookie(NodeContext<Msg, Void> node) {
        journal = new Journal<>(node.storage(), "entries", Change.class, Journal.Flaw.NONE, this::apply);
    }

    @Override
    public void step(Event<Msg, Void> event, Network<Msg> network) {
        if (event instanceof Event.Received<Msg, Void>(var message)) {
            var reply = switch (message.payload()) {
                case Msg.Add add -> add(add);
                case Msg.Fence(long ledger) -> fence(ledger);
                case Msg.Scan scan -> scan(scan);
                default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "a bookie does not serve this message");
            };
            journal.whenDurable(() -> network.reply(message, reply));
        }
    }

    private Msg add(Msg.Add request) {
        if (request.ledger() <= fenced) {
            return new Msg.Fenced();
        }
        store(new Change(fenced, request));
        return new Msg.Added();
    }

    private Msg fence(long ledger) {
        if (ledger > fenced) {
            store(new Change(ledger, null));
        }
        return new Msg.Fenced();
    }

    private Msg scan(Msg.Scan request) {
        if (request.fences()) {
            fence(request.ledger());
        }
        return new Msg.Scanned(new TreeMap<>(entriesOf(request.ledger()).tailMap(request.firstEntry())));
    }

    private SortedMap<Long, List<ListOp>> entriesOf(long ledger) {
        return ledgers.computeIfAbsent(ledger, first -> new TreeMap<>());
    }

    private void store(Change change) {
        apply(change);
        journal.append(change);
    }

    private void apply(Change change) {
        fenced = change.fenced();
        var add = change.add();
        if (add != null) {
            entriesOf(add.ledger()).put(add.entry(), add.txn());
        }
    }
}
