package dev.gyre.examples.shop;

import dev.gyre.core.NodeContext;
import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.replica.ReplicaProtocol;

/** The description of the shop, from which it runs as processes and in tests. */
public final class Shop {
    static final ServiceRole<Payments.Msg, Void> PAYMENTS =
            ServiceRole.stub(Payments.NODE, Payments.Msg.class, PaymentsStub::new);
    static final ServiceRole<ReplicaProtocol, Runnable> STORES =
            ServiceRole.of("store", ReplicaProtocol.class, Store::create).calling(Payments.NODE);
    static final ServiceRole<Gateway.Msg, Void> GATEWAYS =
            ServiceRole.of("gateway", Gateway.Msg.class, Shop::gateway).nodes(2).calling("store");
    static final ServiceRole<Treasurer.Msg, Runnable> TREASURERS =
            ServiceRole.of("treasurer", Treasurer.Msg.class, Shop::treasurer).calling("store", Payments.NODE);

    public static final Application APPLICATION = Application.of(GATEWAYS, STORES, TREASURERS, PAYMENTS);

    private Shop() {}

    private static Gateway gateway(NodeContext<Gateway.Msg, Void> node) {
        return new Gateway(node, STORES.nodeIds());
    }

    private static Treasurer treasurer(NodeContext<Treasurer.Msg, Runnable> node) {
        return new Treasurer(node, STORES.nodeIds());
    }

    /** Runs one node, or all of them, until the process is stopped. */
    public static void main(String[] args) {
        APPLICATION.run(args);
    }
}
