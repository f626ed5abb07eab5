package dev.gyre.bench.bugs.vr;

import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Viewstamped Replication (Liskov and Cowling, 2012), with a disk instead of the recovery protocol.
 *
 * <p>The members take turns as the primary. A new primary adopts the newest log of a majority, and each backup fetches
 * that log when it first hears that the view has started. The primary sends entries while it still writes them.
 */
final class Replication {
    /** The number of ticks without a message from the primary after which a replica moves to the next view. */
    private static final int TIMEOUT_TICKS = 4;

    private static final Comparator<Msg.DoViewChange> BY_RECENCY = Comparator.comparingLong(
                    Msg.DoViewChange::normalView)
            .thenComparingInt(offer -> offer.suffix().end());

    private final Set<String> changingPeers = new TreeSet<>();
    private final SortedMap<String, Msg.DoViewChange> offers = new TreeMap<>();
    private final SortedMap<String, Integer> durableLengths = new TreeMap<>();
    private final Network<Msg> network;
    private final PlantedBug<VrBug> bug;
    private final List<String> members;
    private final ViewLog log;
    private int silentTicks;
    private boolean hasAskedInThisTick;

    Replication(NodeContext<Msg, ?> node, PlantedBug<VrBug> bug, Consumer<Msg.Entry> stateMachine) {
        this.bug = bug;
        network = node.network();
        members = node.nodeIds().stream().sorted().toList();
        log = new ViewLog(node.storage(), bug, stateMachine);
        // A primary may have sent entries that its disk has lost, so it must not continue its view.
        boolean resumes = bug.is(VrBug.PRIMARY_RESUMES_VIEW) && log.length() > 0;
        if (isPrimary() && !resumes) {
            changeView(log.view() + 1);
        }
    }

    boolean isNormal() {
        return log.isNormal();
    }

    /** Passes an entry to the primary. It may be lost. */
    void submit(Msg.Entry entry) {
        if (isPrimary()) {
            propose(entry);
        } else {
            network.send(primary(), new Msg.Forward(entry));
        }
    }

    /** Appends an entry if this replica is the primary of a view that has started. */
    void propose(Msg.Entry entry) {
        if (isPrimary() && log.isNormal()) {
            log.append(List.of(entry));
            replicate(log.length() - 1);
        }
    }

    void onTick() {
        hasAskedInThisTick = false;
        if (isPrimary() && log.isNormal()) {
            replicate(log.length());
            return;
        }
        // A view change times out only once a majority takes part, so that an isolated replica does not run ahead.
        if (log.isNormal() || isMajority(changingPeers.size() + 1)) {
            silentTicks++;
        }
        if (silentTicks >= TIMEOUT_TICKS) {
            changeView(log.view() + 1);
        } else if (!log.isNormal()) {
            announceViewChange();
        }
    }

    void onMessage(String sender, Msg.Vr message) {
        if (message.view() < log.view()) {
            return;
        }
        if (message.view() > log.view()) {
            changeView(message.view());
        }
        switch (message) {
            case Msg.StartViewChange start -> onStartViewChange(sender, start);
            case Msg.DoViewChange offer -> onOffer(sender, offer);
            case Msg.Prepare prepare -> onEntries(prepare.suffix(), prepare.committed());
            case Msg.PrepareOk ok -> onDurable(sender, ok.length());
            case Msg.GetState(long view, int from) ->
                network.send(sender, new Msg.NewState(view, log.suffix(from), log.committed()));
            case Msg.NewState state -> onNewState(state);
        }
    }

    private void changeView(long view) {
        log.enterView(view);
        silentTicks = 0;
        hasAskedInThisTick = false;
        changingPeers.clear();
        offers.clear();
        durableLengths.clear();
        announceViewChange();
    }

    private void announceViewChange() {
        var start = new Msg.StartViewChange(log.view(), log.committed());
        log.whenDurable(() -> {
            network.broadcast(start);
            onMessage(network.nodeId(), start);
        });
    }

    private void onStartViewChange(String sender, Msg.StartViewChange start) {
        if (!sender.equals(network.nodeId())) {
            changingPeers.add(sender);
        }
        if (!log.isNormal() && sender.equals(primary())) {
            tellPrimaryWhenDurable(new Msg.DoViewChange(log.view(), log.normalView(), log.suffix(start.committed())));
        }
    }

    private void onOffer(String sender, Msg.DoViewChange offer) {
        offers.put(sender, offer);
        if (!log.isNormal() && isMajority(offers.size())) {
            log.adopt(Collections.max(offers.values(), BY_RECENCY).suffix());
            replicate(log.length());
        }
    }

    private void replicate(int from) {
        network.broadcast(new Msg.Prepare(log.view(), log.suffix(from), log.committed()));
        if (bug.is(VrBug.OWN_COPY_COUNTED_EARLY)) {
            onDurable(network.nodeId(), log.length());
        } else {
            tellPrimaryWhenDurable(new Msg.PrepareOk(log.view(), log.length()));
        }
    }

    private void onDurable(String replica, int length) {
        durableLengths.merge(replica, length, Math::max);
        if (isMajority((int) durableLengths.values().stream()
                .filter(other -> other >= length)
                .count())) {
            log.commit(length);
        }
    }

    private void onEntries(Msg.Suffix suffix, int committed) {
        silentTicks = 0;
        if (!log.isNormal() || suffix.from() > log.length()) {
            askForState();
            return;
        }
        if (suffix.end() > log.length()) {
            log.append(suffix.entries()
                    .subList(log.length() - suffix.from(), suffix.entries().size()));
        }
        log.commit(committed);
        tellPrimaryWhenDurable(new Msg.PrepareOk(log.view(), log.length()));
    }

    private void askForState() {
        if (!log.isNormal() && bug.is(VrBug.TRUNCATION_BEFORE_TRANSFER)) {
            log.dropUncommitted();
        }
        if (!hasAskedInThisTick) {
            hasAskedInThisTick = true;
            network.send(primary(), new Msg.GetState(log.view(), sharedLength()));
        }
    }

    private void onNewState(Msg.NewState state) {
        if (!log.isNormal() && state.suffix().from() <= sharedLength()) {
            log.adopt(state.suffix());
        }
        onEntries(state.suffix(), state.committed());
    }

    /** Returns the number of entries that are certain to equal the primary's. */
    private int sharedLength() {
        return log.isNormal() || bug.is(VrBug.UNCOMMITTED_TAIL_KEPT) ? log.length() : log.committed();
    }

    private void tellPrimaryWhenDurable(Msg.Vr message) {
        var primary = primary();
        log.whenDurable(isPrimary() ? () -> onMessage(primary, message) : () -> network.send(primary, message));
    }

    private String primary() {
        return members.get(Math.floorMod(log.view(), members.size()));
    }

    private boolean isPrimary() {
        return primary().equals(network.nodeId());
    }

    private boolean isMajority(int count) {
        return count > members.size() / 2;
    }
}
