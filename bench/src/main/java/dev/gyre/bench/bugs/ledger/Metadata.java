package dev.gyre.bench.bugs.ledger;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;

/** The node that stores the current {@link Ledger}, in a register with compare-and-set. */
final class Metadata implements Service<Msg, Void> {
    private final Journal<Ledger> journal;
    private Ledger current = Ledger.initial();

    Metadata(NodeContext<Msg, Void> node) {
        journal = new Journal<>(node.storage(), "ledgers", Ledger.class, Journal.Flaw.NONE, stored -> current = stored);
    }

    @Override
    public void step(Event<Msg, Void> event, Network<Msg> network) {
        if (event instanceof Event.Received<Msg, Void>(var message)) {
            if (message.payload() instanceof Msg.Replace(var ledger)) {
                if (ledger.version() != current.version() + 1) {
                    throw new RpcError(ErrorCode.PRECONDITION_FAILED, "the version is " + current.version());
                }
                current = ledger;
                journal.append(ledger);
            }
            var reply = new Msg.Current(current);
            journal.whenDurable(() -> network.reply(message, reply));
        }
    }
}
