package dev.gyre.bench.bugs.ledger;

import dev.gyre.bench.bugs.support.ListOp;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Network;
import dev.gyre.core.Outcome;
import dev.gyre.core.Request;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The writer of one ledger. It confirms entries in order, and then executes them and answers their clients.
 *
 * <p>It replaces a bookie that fails, and confirms nothing until the new ensemble is stored. It closes when it is
 * fenced, or cannot store an ensemble.
 */
final class Writer {
    private record Pending(Request client, Msg.Add add, Set<String> storedAt) {}

    private final Queue<Pending> pending = new ArrayDeque<>();
    private final Set<Long> forwardedIds = new HashSet<>();
    private final Network<Msg> network;
    private final LedgerClient client;
    private final PlantedBug<LedgerBug> bug;
    private final SortedMap<Long, List<Long>> lists;
    private Ledger ledger;
    private long confirmed;
    private boolean isOpen = true;
    private boolean isReplacing;
    private boolean isSuspended;

    Writer(Network<Msg> network, LedgerClient client, PlantedBug<LedgerBug> bug, Ledger ledger) {
        this.network = network;
        this.client = client;
        this.bug = bug;
        this.ledger = ledger;
        lists = new TreeMap<>(ledger.lists());
    }

    boolean isOpen() {
        return isOpen;
    }

    long ledgerId() {
        return ledger.id();
    }

    void append(Request request, List<ListOp> txn) {
        var entry = new Pending(request, new Msg.Add(ledger.id(), confirmed + pending.size(), txn), new HashSet<>());
        pending.add(entry);
        send(entry);
    }

    /** Appends a forwarded transaction, unless the message is a duplicate. */
    void appendOnce(Request request, Msg.Forward forward) {
        if (forwardedIds.add(forward.id())) {
            append(request, forward.txn());
        }
    }

    private void send(Pending entry) {
        long version = ledger.version();
        for (var bookie : ledger.ensemble()) {
            client.add(bookie, entry.add()).whenDone(outcome -> {
                if (isOpen && version == ledger.version()) {
                    onOutcome(entry, bookie, outcome);
                }
            });
        }
    }

    private void onOutcome(Pending entry, String bookie, Outcome<Msg> outcome) {
        if (outcome instanceof Outcome.Ok<Msg>(Msg.Added())) {
            entry.storedAt().add(bookie);
            confirm();
        } else if (outcome instanceof Outcome.Ok) {
            close();
        } else if (!isReplacing) {
            replace(bookie, entry.add().entry() < confirmed && bug.is(LedgerBug.ENSEMBLE_USED_BEFORE_STORED));
        }
    }

    private void confirm() {
        while (!isSuspended
                && !pending.isEmpty()
                && pending.element().storedAt().size() >= Ledger.QUORUM) {
            var entry = pending.remove();
            confirmed++;
            network.reply(
                    entry.client(), new Msg.TxnOk(ListOp.execute(entry.add().txn(), lists)));
        }
    }

    private void replace(String bookie, boolean isInBackground) {
        var changed = ledger.without(bookie, confirmed, lists);
        isReplacing = true;
        isSuspended = true;
        if (isInBackground) {
            resume(changed);
        }
        client.replace(changed).whenDone(outcome -> {
            isReplacing = false;
            if (outcome instanceof Outcome.Ok) {
                resume(changed);
            } else {
                close();
            }
        });
    }

    /** Sends all unconfirmed entries to an ensemble, and so also repeats the calls that failed during the change. */
    private void resume(Ledger changed) {
        ledger = changed;
        isSuspended = false;
        for (var entry : List.copyOf(pending)) {
            entry.storedAt().clear();
            send(entry);
        }
    }

    private void close() {
        isOpen = false;
        pending.forEach(entry -> network.reply(entry.client(), ErrorCode.TIMEOUT, "the ledger is no longer writable"));
        pending.clear();
    }
}
