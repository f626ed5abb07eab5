package dev.gyre.net.gateway;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.IntSupplier;

/**
 * The replies that wait for room in the queue of their client, or in the node's {@link ReplyBudget}. They are not encoded
 * meanwhile, so a hundred replies with the same large value take no more memory than one. The messages to one client
 * keep their order, and the clients take turns. For the node's thread.
 */
final class ReplyPacer {
    /** Enough to keep a fast link busy, and with the largest reply still below the limit of a queue. */
    private static final long WINDOW_BYTES = ClientProtocol.MAX_LINE_BYTES / 2;

    /** A reply of this size does not wait for the budget, so that a client is not held up by the large replies of others. */
    private static final int SMALL_BYTES = 16 << 10;

    /** As many as the node's inbox holds. A connection is not read while it cannot be written. */
    private static final int MAX_HELD = 1 << 16;

    /** A message that {@code write} appends to its client's queue. {@code bytes} is 0 unless it is encoded already. */
    private record Held(Runnable write, int bytes) {}

    private static final class Backlog {
        final ClientId client;
        final ClientQueue queue;
        final ArrayDeque<Held> messages = new ArrayDeque<>();
        long encodedBytes;

        Backlog(ClientId client, ClientQueue queue) {
            this.client = client;
            this.queue = queue;
        }
    }

    private final ClientGateway gateway;
    private final ReplyBudget budget;
    private final SequencedMap<ClientQueue, Backlog> backlogs = new LinkedHashMap<>();

    ReplyPacer(ClientGateway gateway) {
        this.gateway = gateway;
        this.budget = gateway.replyBudget();
    }

    /** Returns whether earlier messages to a client are waiting. */
    boolean hasBacklog(ClientQueue queue) {
        return !backlogs.isEmpty() && backlogs.containsKey(queue);
    }

    /** Returns whether a reply may have to wait. If not, it can be written without a call of {@link #mustWait}. */
    boolean isCongested(ClientQueue queue) {
        return hasBacklog(queue) || !hasRoom(queue);
    }

    /** Returns whether a reply to a congested client has to wait, given a function that measures it. */
    boolean mustWait(ClientQueue queue, IntSupplier bytes) {
        return hasBacklog(queue) || queue.waitingBytes() > SMALL_BYTES || bytes.getAsInt() > SMALL_BYTES;
    }

    private boolean hasRoom(ClientQueue queue) {
        return queue.waitingBytes() <= WINDOW_BYTES && !budget.isExceeded();
    }

    /**
     * Runs {@code write} once there is room, unless the client has left by then.
     *
     * @param encodedBytes the size of the message if it is already encoded, and otherwise 0
     */
    void hold(ClientId client, ClientQueue queue, int encodedBytes, Runnable write) {
        var backlog = backlogs.computeIfAbsent(queue, absent -> new Backlog(client, queue));
        if (backlog.messages.size() >= MAX_HELD || backlog.encodedBytes > ClientProtocol.MAX_QUEUED_BYTES) {
            queue.overflow();
            return;
        }
        backlog.messages.add(new Held(write, encodedBytes));
        backlog.encodedBytes += encodedBytes;
        if (backlog.messages.size() == 1) {
            budget.awaitRoom(this::resume);
            budget.wake(); // the last write may have completed just now
        }
    }

    private void resume() {
        if (backlogs.isEmpty()) {
            return;
        }
        budget.awaitRoom(this::resume);
        for (var backlog : List.copyOf(backlogs.values())) {
            var queue = backlog.queue;
            if (gateway.queueOf(backlog.client) == null) {
                backlog.messages.clear();
            } else if (hasRoom(queue)) {
                writeFrom(backlog);
                backlogs.putLast(queue, backlog);
            }
            if (backlog.messages.isEmpty()) {
                backlogs.remove(queue);
            }
        }
    }

    private void writeFrom(Backlog backlog) {
        while (!backlog.messages.isEmpty() && hasRoom(backlog.queue)) {
            var next = backlog.messages.remove();
            backlog.encodedBytes -= next.bytes;
            next.write.run();
            if (backlog.queue.isBatchFull()) {
                backlog.queue.flush();
            }
        }
        backlog.queue.flush();
    }
}
