package dev.gyre.bench.bugs.ledger;

import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;

/**
 * Strictly serializable transactions for the workload {@code txn-list-append}, on a log that is replicated like those
 * of Apache BookKeeper. The nodes' argument plants a {@link LedgerBug}.
 *
 * <p>One {@link Broker} at a time writes all transactions to a {@link Ledger}, which {@link Metadata} records. An entry
 * goes to an ensemble of three of the four {@linkplain Bookie bookies}, and is confirmed when two have stored it. A
 * broker takes over by fencing the ledger, reading its entries, and starting the next.
 */
public final class LedgerApplication {
    /** The application, whose first role serves the clients. */
    public static final Application APPLICATION = Application.of(
            ServiceRole.of("broker", Msg.class, Broker::new).nodes(2).calling("bookie", "metadata"),
            ServiceRole.of("bookie", Msg.class, Bookie::new).nodes(Ledger.BOOKIES.size()),
            ServiceRole.of("metadata", Msg.class, Metadata::new).nodes(1));

    private LedgerApplication() {}
}
