package dev.gyre.bench.bugs.ledger;

import dev.gyre.bench.bugs.support.ListOp;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.Network;
import dev.gyre.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A broker's calls to the metadata service and the bookies. */
final class LedgerClient {
    private static final String METADATA = "metadata0";
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration BOOKIE_TIMEOUT = Duration.ofSeconds(1);

    private final Network<Msg> network;
    private final PlantedBug<LedgerBug> bug;

    LedgerClient(Network<Msg> network, PlantedBug<LedgerBug> bug) {
        this.network = network;
        this.bug = bug;
    }

    Promise<Ledger> lookUp() {
        return callMetadata(new Msg.Lookup());
    }

    Promise<Ledger> replace(Ledger ledger) {
        return callMetadata(new Msg.Replace(ledger));
    }

    Promise<Msg> add(String bookie, Msg.Add entry) {
        return network.rpc(bookie, entry, BOOKIE_TIMEOUT);
    }

    /** Closes a ledger, and starts the next with this broker as its owner. Fails if the metadata has changed. */
    Promise<Ledger> recover(Ledger ledger) {
        var scan = new Msg.Scan(ledger.id(), ledger.firstEntry(), !bug.is(LedgerBug.RECOVERY_READ_UNFENCED));
        int scansNeeded =
                bug.is(LedgerBug.RECOVERY_AWAITS_ALL) ? ledger.ensemble().size() : Ledger.QUORUM;
        return callBookies(ledger, Ledger.QUORUM, new Msg.Fence(ledger.id()), Msg.Fenced.class)
                .andThen(fenced -> callBookies(ledger, scansNeeded, scan, Msg.Scanned.class))
                .andThen(scans -> replace(ledger.next(network.nodeId(), replay(ledger, scans))));
    }

    /** Returns the state before the first entry that all scans lack, and that therefore cannot be confirmed. */
    private static SortedMap<Long, List<Long>> replay(Ledger ledger, List<Msg.Scanned> scans) {
        var entries = new TreeMap<Long, List<ListOp>>();
        scans.forEach(scan -> entries.putAll(scan.entries()));
        var lists = new TreeMap<>(ledger.lists());
        for (long entry = ledger.firstEntry(); entries.containsKey(entry); entry++) {
            ListOp.execute(entries.get(entry), lists);
        }
        return lists;
    }

    private Promise<Ledger> callMetadata(Msg request) {
        return network.rpc(METADATA, request, Msg.Current.class, METADATA_TIMEOUT)
                .map(Msg.Current::ledger);
    }

    private <R extends Msg> Promise<List<R>> callBookies(Ledger ledger, int needed, Msg request, Class<R> replyType) {
        var calls = ledger.ensemble().stream()
                .map(bookie -> network.rpc(bookie, request, replyType, BOOKIE_TIMEOUT))
                .toList();
        return Promise.quorum(needed, calls);
    }
}
