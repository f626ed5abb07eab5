package dev.gyre.core.host;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.MemoryStorage;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.LocalMessage;
import dev.gyre.core.host.realtime.Inbox;
import dev.gyre.core.log.SafeLogger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Routes messages to the inboxes of a {@link LocalHost}, and keeps the state that outlives a restart of a node.
 * Thread-safe.
 */
final class LocalRouter {
    private static final Logger log = SafeLogger.of(LocalRouter.class);

    private final Map<String, Inbox<LocalMessage>> inboxes = new ConcurrentHashMap<>();
    private final Map<String, Slot> slots = new ConcurrentHashMap<>();

    /** The state of a node id that all its incarnations share. */
    static final class Slot {
        /** The number of times that the node has been started. */
        final AtomicLong incarnations = new AtomicLong();

        private final AtomicLong dropped = new AtomicLong();

        /** The node's files, if they are kept in memory. Only the current incarnation accesses them. */
        final MemoryStorage memory = new MemoryStorage();
    }

    LocalRouter(List<String> nodeIds) {
        nodeIds.forEach(this::slot);
    }

    Slot slot(String id) {
        return slots.computeIfAbsent(id, absent -> new Slot());
    }

    void connect(String id, Inbox<LocalMessage> inbox) {
        inboxes.put(id, inbox);
    }

    /** Stops routing to this inbox. Deliveries that are already in progress may still reach it. */
    void disconnect(String id, Inbox<LocalMessage> inbox) {
        inboxes.remove(id, inbox);
    }

    /**
     * Delivers a message from a node if the receiver is running and has room.
     *
     * @param sleepers collects the receiver if it has to be woken
     * @return an error if the receiver is unknown or its inbox is full; a message to a node that is down is dropped
     *     silently
     */
    Optional<ErrorBody> deliver(LocalMessage message, ReceiversToWake sleepers) {
        var inbox = inboxes.get(message.dest());
        if (inbox == null) {
            return slots.containsKey(message.dest())
                    ? Optional.empty()
                    : Optional.of(
                            new ErrorBody(ErrorCode.NODE_NOT_FOUND.value(), "this host has no node " + message.dest()));
        }
        if (!inbox.offer(message)) {
            return Optional.of(dropped(message));
        }
        if (inbox.isParked()) {
            sleepers.add(inbox);
        }
        return Optional.empty();
    }

    /** Delivers a message from an application thread and wakes the receiver. Returns whether the message was queued. */
    boolean deliverAndWake(LocalMessage message) {
        var inbox = inboxes.get(message.dest());
        if (inbox == null) {
            return false;
        }
        if (!inbox.offer(message)) {
            dropped(message);
            return false;
        }
        inbox.wake();
        return true;
    }

    private ErrorBody dropped(LocalMessage message) {
        long count = slot(message.dest()).dropped.incrementAndGet();
        if (Long.bitCount(count) == 1) { // log at each power of two
            log.warn("the inbox of {} is full: {} messages dropped so far", message.dest(), count);
        }
        return ErrorBody.of(new RpcError(
                ErrorCode.TEMPORARILY_UNAVAILABLE,
                NodeProblem.NODE_OVERLOADED.problem("the inbox of " + message.dest() + " is full")));
    }

    NodeStatus status(String id) {
        var inbox = inboxes.get(id);
        return inbox == null
                ? new NodeStatus(false, 0, 0, droppedBy(id))
                : new NodeStatus(true, inbox.messages(), inbox.bytes(), droppedBy(id));
    }

    long droppedBy(String id) {
        var slot = slots.get(id);
        return slot == null ? 0 : slot.dropped.get();
    }
}
