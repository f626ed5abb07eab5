package dev.gyre.bench.bugs.ledger;

import dev.gyre.bench.bugs.support.ListOp;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Request;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node that writes transactions to its ledger, or forwards them to the owner. It takes over if that fails. */
final class Broker implements Service<Msg, Void> {
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(1);

    private record Waiting(Request client, List<ListOp> txn) {}

    /** The transactions that wait for the owner to be known. The first has started the search. */
    private final List<Waiting> waiting = new ArrayList<>();

    private final NodeContext<Msg, Void> node;
    private final PlantedBug<LedgerBug> bug;
    private final LedgerClient client;
    private @Nullable Writer writer;

    /** The other broker's ledger, if this one follows it. */
    private @Nullable Ledger followed;

    /** The highest ledger whose owner has failed a transaction. Nobody owns the first. */
    private long suspectedId;

    Broker(NodeContext<Msg, Void> node) {
        this.node = node;
        bug = PlantedBug.parse(LedgerBug.class, node.arguments());
        client = new LedgerClient(node.network(), bug);
    }

    @Override
    public void step(Event<Msg, Void> event, Network<Msg> network) {
        if (event instanceof Event.Received<Msg, Void>(var message)) {
            switch (message.payload()) {
                case Msg.Txn(var txn) -> route(message.request(), txn);
                case Msg.Forward forward -> onForward(message.request(), forward);
                default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "a broker does not serve this message");
            }
        }
    }

    private void route(Request request, List<ListOp> txn) {
        if (writer != null && writer.isOpen()) {
            writer.append(request, txn);
        } else if (followed != null && followed.id() > suspectedId) {
            forward(request, txn, followed);
        } else {
            waiting.add(new Waiting(request, txn));
            if (waiting.size() == 1) {
                client.lookUp().andThen(this::followOrRecover).whenDone(this::onOwnerKnown);
            }
        }
    }

    private void forward(Request request, List<ListOp> txn, Ledger ledger) {
        var forward = new Msg.Forward(ledger.id(), node.random().nextLong(), txn);
        node.network().rpc(ledger.owner(), forward, FORWARD_TIMEOUT).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<Msg>(var reply)) {
                node.network().reply(request, reply);
            } else {
                suspectedId = Math.max(suspectedId, ledger.id());
                node.network().reply(request, ErrorCode.TIMEOUT, "the owner has not confirmed the transaction");
            }
        });
    }

    private void onForward(Request request, Msg.Forward forward) {
        if (writer != null && writer.isOpen() && writer.ledgerId() == forward.ledger()) {
            writer.appendOnce(request, forward);
        } else {
            // A definite error would be wrong if a copy of the message has been appended.
            node.network().reply(request, ErrorCode.TIMEOUT, "this broker no longer writes the ledger");
        }
    }

    private Promise<Ledger> followOrRecover(Ledger ledger) {
        return ledger.id() > suspectedId && !ledger.owner().equals(node.nodeId())
                ? Promise.of(new Outcome.Ok<>(ledger))
                : client.recover(ledger);
    }

    private void onOwnerKnown(Outcome<Ledger> outcome) {
        var served = List.copyOf(waiting);
        waiting.clear();
        if (outcome instanceof Outcome.Ok<Ledger>(var ledger)) {
            boolean isOwner = ledger.owner().equals(node.nodeId());
            writer = isOwner ? new Writer(node.network(), client, bug, ledger) : null;
            followed = isOwner ? null : ledger;
            served.forEach(each -> route(each.client(), each.txn()));
        } else {
            served.forEach(each -> node.network()
                    .reply(each.client(), ErrorCode.TEMPORARILY_UNAVAILABLE, "no broker owns the ledger"));
        }
    }
}
