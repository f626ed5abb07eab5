package dev.gyre.templates.linkv;

import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.raft.RaftEvent;

/** A key-value store of two roles: clients call the gateways, which call the stores. Processes and tests use this one description. */
public final class KvApplication {
    /** The nodes store0 to store2, which replicate the data. */
    static final ServiceRole<KvNode.Msg, RaftEvent<KvNode.Op>> STORES =
            ServiceRole.of("store", KvNode.Msg.class, KvNode::new).nodes(3);

    /** The nodes gateway0 and gateway1. A role can call only the roles that it names. */
    static final ServiceRole<KvNode.Msg, Void> GATEWAYS = ServiceRole.<KvNode.Msg, Void>of(
                    "gateway", KvNode.Msg.class, node -> new Gateway(STORES.nodeIds()))
            .nodes(2)
            .calling(STORES.name());

    public static final Application APPLICATION = Application.of(GATEWAYS, STORES);

    private KvApplication() {}

    public static void main(String[] args) {
        APPLICATION.run(args);
    }
}
