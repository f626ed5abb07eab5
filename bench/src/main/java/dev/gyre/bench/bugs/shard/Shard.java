package dev.gyre.bench.bugs.shard;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node that stores slots. It ignores the steps of a move once a later move has reached the slot. A reply waits until
 * everything that it reveals is durable.
 */
final class Shard implements Service<Msg, Void> {
    enum State {
        SERVING,
        FROZEN,
        ABSENT
    }

    /** A slot, with the latest move that has changed it here. */
    record Slot(int id, long move, State state, Msg.Contents contents) {}

    /** A record of the journal, which has exactly one of its components. */
    record Change(Msg.@Nullable Execute update, @Nullable Slot slot) {}

    private final List<Slot> slots = new ArrayList<>();
    private final PlantedBug<ShardBug> bug;
    private final Journal<Change> journal;

    Shard(NodeContext<Msg, Void> node) {
        bug = PlantedBug.parse(ShardBug.class, node.arguments());
        var initial = new Placement();
        for (int id = 0; id < Placement.SLOTS; id++) {
            var state = initial.ownerOf(id).equals(node.nodeId()) ? State.SERVING : State.ABSENT;
            slots.add(new Slot(id, 0, state, Msg.Contents.empty()));
        }
        journal = new Journal<>(node.storage(), "slots", Change.class, Journal.Flaw.NONE, this::apply);
    }

    @Override
    public void step(Event<Msg, Void> event, Network<Msg> network) {
        if (event instanceof Event.Received<Msg, Void>(var message)) {
            var reply = switch (message.payload()) {
                case Msg.Execute execute -> execute(execute);
                case Msg.Export(long move, int id) -> export(move, slots.get(id));
                case Msg.Import(long move, int id, var contents) ->
                    storeIf(move > slots.get(id).move(), new Slot(id, move, State.SERVING, contents.copy()));
                case Msg.Drop(long move, int id) ->
                    storeIf(move >= slots.get(id).move(), new Slot(id, move, State.ABSENT, Msg.Contents.empty()));
                case Msg.Resume(long move, int id) -> resume(move, slots.get(id));
                default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "a shard does not serve this message");
            };
            journal.whenDurable(() -> network.reply(message, reply));
        }
    }

    private Msg execute(Msg.Execute request) {
        var slot = slotOf(request);
        if (slot.state() != State.SERVING) {
            return new Msg.Refused();
        }
        var earlier = slot.contents().results().get(request.id());
        if (earlier != null) {
            return earlier;
        }
        var result =
                new Msg.Executed(slot.contents().values().get(request.command().key()));
        if (request.command().to() != null) {
            store(new Change(request, null));
        }
        return result;
    }

    private Msg export(long move, Slot slot) {
        if (slot.state() == State.ABSENT || move < slot.move()) {
            return new Msg.Refused();
        }
        var freeze = new Change(null, new Slot(slot.id(), move, State.FROZEN, slot.contents()));
        if (bug.is(ShardBug.FREEZE_FORGOTTEN)) {
            apply(freeze);
        } else if (move > slot.move()) {
            store(freeze);
        }
        return new Msg.Exported(slot.contents().copy());
    }

    private Msg resume(long move, Slot slot) {
        return storeIf(move == slot.move(), new Slot(slot.id(), move, State.SERVING, slot.contents()));
    }

    private Msg storeIf(boolean isCurrent, Slot slot) {
        if (isCurrent) {
            store(new Change(null, slot));
        }
        return new Msg.Done();
    }

    private void store(Change change) {
        apply(change);
        journal.append(change);
    }

    private void apply(Change change) {
        var update = change.update();
        var slot = change.slot();
        if (update != null) {
            var contents = slotOf(update).contents();
            var command = update.command();
            contents.results()
                    .put(update.id(), new Msg.Executed(contents.values().get(command.key())));
            contents.values().compute(command.key(), (key, value) -> command.applyTo(value));
        } else if (slot != null) {
            slots.set(slot.id(), slot);
        }
    }

    private Slot slotOf(Msg.Execute request) {
        return slots.get(Placement.slotOf(request.command().key()));
    }
}
