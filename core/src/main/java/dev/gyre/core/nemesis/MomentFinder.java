package dev.gyre.core.nemesis;

import dev.gyre.core.Outcome;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Classifies the steps of nodes without knowing their protocol. The signature of a step stands in for the branch that
 * the service took. It consists of the trigger, the types of the messages sent, and whether writes are unsynced.
 */
final class MomentFinder implements SimulatedNetwork.Observer {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double REQUESTED_SHARE_MAX = 0.8;

    /** The number of moments after a restart that count as its recovery. */
    private static final int RECOVERY_MOMENTS = 3;

    private final Agenda agenda;
    private final Consumer<Moment> listener;
    private final Map<String, NodeState> states = new LinkedHashMap<>();
    private final Map<Long, Integer> counts = new LinkedHashMap<>();

    /** The numbers of the messages to which a client's request has led. */
    private final BitSet requested = new BitSet();

    private long peerMessages;
    private long requestedPeerMessages;

    private static final class NodeState {
        private final List<Letter> toPeers = new ArrayList<>();
        private final List<Integer> sentNumbers = new ArrayList<>();
        private boolean hasAnswered;
        private boolean hasServed;
        private boolean isDeliveryRequested;
        private boolean isWriteRequested;
        private boolean isUnsynced;
        private int incarnation = 1;
        private int recoveryMomentsLeft;
        private long folderChanges;
    }

    MomentFinder(Agenda agenda, List<String> nodes, Consumer<Moment> listener) {
        this.agenda = agenda;
        this.listener = listener;
        nodes.forEach(node -> states.put(node, new NodeState()));
    }

    @Override
    public void sent(long number, Letter letter) {
        var state = states.get(letter.src());
        if (state == null) {
            requested.set(Math.toIntExact(number));
        } else if (states.containsKey(letter.dest())) {
            state.toPeers.add(letter);
            state.sentNumbers.add(Math.toIntExact(number));
        } else if (agenda.timeline().runningNode().isPresent()) { // and not its host, which answers init
            state.hasAnswered = true;
            state.hasServed |= SimulatedNetwork.isClient(letter.dest()) && isResult(letter);
        }
    }

    @Override
    public void received(long number, Letter letter) {
        var state = states.get(letter.dest());
        if (state != null) {
            state.isDeliveryRequested = requested.get(Math.toIntExact(number));
        }
    }

    /** Passes a step to the listener if it has sent something, begun to write, changed the folder or restarted the node. */
    void stepped(SimulatedNode<?, ?> node) {
        var state = states.get(node.id());
        if (state == null) {
            return;
        }
        boolean wasUnsynced = state.isUnsynced;
        // Without a message, a step during a write is most likely the end of its sync.
        boolean isRequested =
                node.lastDelivery().isPresent() ? state.isDeliveryRequested : wasUnsynced && state.isWriteRequested;
        state.isUnsynced = node.hasUnsyncedWrites();
        boolean beginsWrite = state.isUnsynced && !wasUnsynced;
        if (beginsWrite) {
            state.isWriteRequested = isRequested;
        }
        peerMessages += state.toPeers.size();
        if (isRequested) {
            requestedPeerMessages += state.toPeers.size();
            state.sentNumbers.forEach(requested::set);
        }
        boolean restarts = node.incarnation() > state.incarnation;
        if (restarts) {
            state.incarnation = node.incarnation();
            state.recoveryMomentsLeft = RECOVERY_MOMENTS;
        }
        boolean changesFolder = node.folderChanges() > state.folderChanges;
        state.folderChanges = node.folderChanges();
        if ((beginsWrite || restarts || changesFolder || state.hasAnswered || !state.toPeers.isEmpty())
                && !agenda.isSuspended()) {
            var work = state.recoveryMomentsLeft-- > 0
                    ? Moment.Work.RECOVERY
                    : changesFolder ? Moment.Work.FILES : Moment.Work.NONE;
            long signature = signature(node, state);
            double perSecond = counts.merge(signature, 1, Integer::sum) / (1 + agenda.nowNanos() / NANOS_PER_SECOND);
            // Frequent steps are heartbeats in a cluster with traffic of its own, and the protocol itself in any other.
            double rarity = 1 / (hasOwnTraffic() ? perSecond * perSecond : perSecond);
            listener.accept(new Moment(
                    node.id(),
                    signature,
                    rarity,
                    isRequested && hasOwnTraffic(),
                    state.hasServed,
                    work,
                    List.copyOf(state.toPeers)));
        }
        state.toPeers.clear();
        state.sentNumbers.clear();
        state.hasAnswered = false;
        state.hasServed = false;
    }

    /** Returns whether the nodes send many messages without being asked, as those with a leader do. */
    boolean hasOwnTraffic() {
        return requestedPeerMessages <= REQUESTED_SHARE_MAX * peerMessages;
    }

    private static boolean isResult(Letter reply) {
        return !(reply.payload() instanceof ErrorBody body) || RecoveryCheck.isServed(Outcome.of(body.toError()));
    }

    private static long signature(SimulatedNode<?, ?> node, NodeState state) {
        var delivery = node.lastDelivery().orElse(null);
        var trigger = delivery == null
                ? node.describeStep()
                : SimulatedNetwork.isClient(delivery.src()) ? "request" : delivery.type();
        long hash = 4L * trigger.hashCode() + (state.isUnsynced ? 2 : 0) + (state.hasAnswered ? 1 : 0);
        // The first and the last type are enough to tell branches apart, and do not depend on the size of a batch.
        return state.toPeers.isEmpty()
                ? hash
                : (31 * hash + state.toPeers.getFirst().type().hashCode()) * 31
                        + state.toPeers.getLast().type().hashCode();
    }
}
