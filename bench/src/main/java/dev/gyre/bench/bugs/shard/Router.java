package dev.gyre.bench.bugs.shard;

import dev.gyre.bench.bugs.support.KvCommand;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Request;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.time.Duration;

/** A node that passes each request to the shard of its key, and retries it. */
final class Router implements Service<Msg, Void> {
    private static final Duration CALL_TIMEOUT = Duration.ofMillis(500);
    private static final Duration BACKOFF = Duration.ofMillis(40);

    /** The number of times that a request is sent to a shard. That outlasts a move without faults. */
    private static final int ATTEMPTS = 5;

    private static final KvCommand.Replies<Msg> REPLIES =
            new KvCommand.Replies<>(Msg.ReadOk::new, new Msg.WriteOk(), new Msg.CasOk());

    private static final class Call {
        final Request client;
        final KvCommand command;
        long id;
        int attempts;
        boolean mayHaveRun;

        Call(Request client, KvCommand command, long id) {
            this.client = client;
            this.command = command;
            this.id = id;
        }
    }

    private final Placement placement = new Placement();
    private final NodeContext<Msg, Void> node;
    private final PlantedBug<ShardBug> bug;

    Router(NodeContext<Msg, Void> node) {
        this.node = node;
        bug = PlantedBug.parse(ShardBug.class, node.arguments());
    }

    @Override
    public void step(Event<Msg, Void> event, Network<Msg> network) {
        if (event instanceof Event.Received<Msg, Void>(var message)) {
            var command = switch (message.payload()) {
                case Msg.Read(long key) -> new KvCommand(key, null, null);
                case Msg.Write(long key, long value) -> new KvCommand(key, null, value);
                case Msg.Cas(long key, long from, long to) -> new KvCommand(key, from, to);
                default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "a router does not serve this message");
            };
            attempt(new Call(message.request(), command, node.random().nextLong()));
        }
    }

    private void attempt(Call call) {
        int slot = Placement.slotOf(call.command.key());
        var shard = placement.ownerOf(slot);
        node.network()
                .rpc(shard, new Msg.Execute(call.id, call.command), CALL_TIMEOUT)
                .whenDone(outcome -> {
                    if (outcome instanceof Outcome.Ok<Msg>(Msg.Executed executed)) {
                        call.command.answer(node.network(), call.client, executed.before(), REPLIES);
                        return;
                    }
                    if (outcome instanceof Outcome.Ok) {
                        placement.assign(slot, Placement.otherThan(shard));
                        if (bug.is(ShardBug.NEW_ID_AFTER_MOVE)) {
                            call.id = node.random().nextLong();
                        }
                    }
                    call.mayHaveRun = outcome instanceof Outcome.Unknown
                            || (call.mayHaveRun && !bug.is(ShardBug.LAST_ERROR_REPORTED));
                    retry(call);
                });
    }

    private void retry(Call call) {
        if (++call.attempts < ATTEMPTS) {
            node.timers().delay(BACKOFF).whenOk(elapsed -> attempt(call));
        } else {
            var code = call.mayHaveRun ? ErrorCode.TIMEOUT : ErrorCode.TEMPORARILY_UNAVAILABLE;
            node.network().reply(call.client, code, "no shard has served the key");
        }
    }
}
