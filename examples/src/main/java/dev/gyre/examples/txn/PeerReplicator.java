package dev.gyre.examples.txn;

import dev.gyre.core.Network;
import dev.gyre.core.Outcome;
import dev.gyre.examples.txn.TxnRwRegisterNode.Msg;
import dev.gyre.examples.txn.TxnRwRegisterNode.Version;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/** Another replica, with the local writes that it has not acknowledged. They are sent again until it does. That is at most one version per register, however long the replica is away. */
final class PeerReplicator {
    /** Time-out for an acknowledgement, after which the writes are sent again. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** The most writes in a message, some 500 KB. Only after a long absence there are more. */
    private static final int BATCH_MAX = 10_000;

    private final String id;
    private final SortedMap<Long, Version> unconfirmed = new TreeMap<>();
    private boolean isBusy;

    PeerReplicator(String id) {
        this.id = id;
    }

    /** Adds the writes of a transaction. */
    void add(SortedMap<Long, Version> written) {
        unconfirmed.putAll(written);
    }

    /** Sends the writes that the peer has not confirmed, unless an earlier message is still unanswered. */
    void replicate(Network<Msg> network) {
        if (isBusy || unconfirmed.isEmpty()) {
            return;
        }
        isBusy = true;
        var sent = new TreeMap<Long, Version>();
        unconfirmed.entrySet().stream().limit(BATCH_MAX).forEach(entry -> sent.put(entry.getKey(), entry.getValue()));
        network.rpc(id, new Msg.Merge(sent), PATIENCE).whenDone(outcome -> {
            isBusy = false;
            if (outcome instanceof Outcome.Ok) {
                // What was written meanwhile is another version, and stays.
                unconfirmed.entrySet().removeAll(sent.entrySet());
            }
        });
    }
}
