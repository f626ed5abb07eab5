package dev.gyre.bench.bugs.shard;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import java.time.Duration;

/**
 * The node that moves the slots in turn, each to the other shard. It stores each phase of a move before it acts on it,
 * and repeats a phase until that succeeds.
 */
final class Balancer implements Service<Msg, Balancer.Tick> {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MOVE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration BACKOFF = Duration.ofMillis(100);

    /** The timer of the next move, or of the next attempt. */
    record Tick() {}

    enum Phase {
        COPYING,
        DROPPING,
        RESUMING,
        FINISHED
    }

    /** A record of the journal. */
    record Move(long number, int slot, String source, Phase phase) {
        Move in(Phase next) {
            return new Move(number, slot, source, next);
        }
    }

    private final Placement placement = new Placement();
    private final NodeContext<Msg, Tick> node;
    private final PlantedBug<ShardBug> bug;
    private final Journal<Move> journal;
    private Move move = new Move(0, Placement.SLOTS - 1, "", Phase.FINISHED);

    Balancer(NodeContext<Msg, Tick> node) {
        this.node = node;
        bug = PlantedBug.parse(ShardBug.class, node.arguments());
        journal = new Journal<>(node.storage(), "moves", Move.class, Journal.Flaw.NONE, this::apply);
        journal.whenDurable(() -> node.timers().after(MOVE_INTERVAL, new Tick()));
    }

    @Override
    public void step(Event<Msg, Tick> event, Network<Msg> network) {
        if (!(event instanceof Event.Signal)) {
            return;
        }
        if (move.phase() == Phase.FINISHED) {
            int slot = (move.slot() + 1) % Placement.SLOTS;
            store(new Move(move.number() + 1, slot, placement.ownerOf(slot), Phase.COPYING));
        } else {
            act();
        }
    }

    private void act() {
        switch (move.phase()) {
            case COPYING -> export();
            case DROPPING -> finish(new Msg.Drop(move.number(), move.slot()));
            case RESUMING -> finish(new Msg.Resume(move.number(), move.slot()));
            case FINISHED -> node.timers().after(MOVE_INTERVAL, new Tick());
        }
    }

    private void export() {
        call(move.source(), new Msg.Export(move.number(), move.slot())).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<Msg>(Msg.Exported(var contents))) {
                deliver(new Msg.Import(move.number(), move.slot(), contents));
            } else {
                retry();
            }
        });
    }

    private void deliver(Msg.Import request) {
        call(Placement.otherThan(move.source()), request).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                store(move.in(Phase.DROPPING));
            } else if (bug.is(ShardBug.SOURCE_RESUMED_AFTER_TIMEOUT)) {
                store(move.in(Phase.RESUMING));
            } else {
                retry();
            }
        });
    }

    private void finish(Msg request) {
        call(move.source(), request).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                store(move.in(Phase.FINISHED));
            } else {
                retry();
            }
        });
    }

    private void retry() {
        node.timers().after(BACKOFF, new Tick());
    }

    private Promise<Msg> call(String shard, Msg request) {
        return node.network().rpc(shard, request, CALL_TIMEOUT);
    }

    private void store(Move next) {
        apply(next);
        journal.append(next);
        journal.whenDurable(this::act);
    }

    private void apply(Move next) {
        move = next;
        if (next.phase() == Phase.DROPPING) {
            placement.assign(next.slot(), Placement.otherThan(next.source()));
        }
    }
}
