package dev.gyre.core.host.realtime;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * The door of a node: what other threads have for it, and its sleep. Any thread adds, wakes and ends; the node's thread alone takes and sleeps. Nothing here
 * blocks but the sleep.
 *
 * <p>Messages go through a queue that refuses what does not fit: by its count, or by what it takes of the {@link InboxMemory} of all inboxes. What must not be lost, such as the end of a sync, goes through a second one, without a
 * bound of its own: whoever uses it bounds what is under way.
 *
 * <p><b>No wake-up is lost.</b> A thread that adds must wake the node if it sleeps, and should not make a system call for it when
 * it does not. So the node says that it is about to sleep, then looks once more, then sleeps; whoever adds does so first and
 * looks at the flag after:
 *
 * <pre>
 *     the node                                  who adds
 *     1. isParked := true                       a. the producer index := + 1, by compare-and-set
 *     2. read the producer index, the actions   b. store the element
 *     3. sleep, if there was nothing            c. read isParked; if true, wake
 * </pre>
 *
 * The flag and the index are accessed as volatile variables, all of whose accesses are in one order that agrees with the order
 * in each thread (Java Language Specification, §17.4.4). If step 2 does not see a, then a comes after 2 in that order; so c
 * comes after 1, and sees that the node sleeps. Step b is a plain release and could still be in the store buffer at c: that is
 * why step 2 asks the queue for its <i>index</i> ({@code isEmpty}) and not for its first element ({@code poll}, {@code peek}).
 * The index suffices: whoever finds it moved stays awake until the element is there. No fence a message is needed, since the
 * compare-and-set is one. Adding to the second queue ends in a compare-and-set as well, of the link that its {@code isEmpty}
 * reads; and the wishes to end are volatile.
 *
 * <p>Of several threads that see the flag, the one that takes it down wakes the node: one system call a sleep. A sender may also
 * wake later than it adds, at the end of its turn: nothing else in the argument changes, as long as it does.
 *
 * @param <E> messages, or batches of them
 */
public final class Inbox<E> {
    private final MpscAtomicArrayQueue<E> messages;
    private final ToIntFunction<? super E> weight;
    private final InboxMemory.Part room = InboxMemory.OF_PROCESS.part();
    private final ConcurrentLinkedQueue<Runnable> actions = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isParked = new AtomicBoolean();
    private final @Nullable SocketPoller poller;
    private @Nullable Thread owner;
    private volatile boolean isStopping;
    private volatile boolean isComplete;
    private volatile boolean isKilled;

    /** An empty one whose messages take next to nothing, or are bounded by who adds them. */
    public Inbox(int capacity) {
        this(capacity, message -> 0);
    }

    /**
     * An empty one.
     *
     * @param capacity how many messages may wait, at least 2; rounded up to a power of two
     * @param weight how many bytes of the heap a message takes, the same at each call. It costs two accesses to what all inboxes share to count one; so the sum may as well be right on
     *     average only, with 0 for most small ones and more for some
     */
    public Inbox(int capacity, ToIntFunction<? super E> weight) {
        this(capacity, weight, null);
    }

    /** An empty one as of {@link #Inbox(int)}, whose node serves sockets itself. */
    public static <E> Inbox<E> polling(int capacity, SocketPoller poller) {
        return new Inbox<>(capacity, message -> 0, poller);
    }

    private Inbox(int capacity, ToIntFunction<? super E> weight, @Nullable SocketPoller poller) {
        this.poller = poller;
        this.messages = new MpscAtomicArrayQueue<>(capacity);
        this.weight = weight;
    }

    // ---- for any thread

    /** Adds a message, if it fits; says whether it did. The caller sees to it that the node {@linkplain #wake wakes}. */
    public boolean offer(E message) {
        int bytes = weight.applyAsInt(message);
        if (!room.take(bytes)) {
            return false;
        }
        boolean isAdded = messages.offer(message);
        if (!isAdded) {
            room.giveBack(bytes);
        }
        return isAdded;
    }

    /** How many messages wait. */
    public int messages() {
        return messages.size();
    }

    /** How many bytes they take, about. */
    public long bytes() {
        return room.bytes();
    }

    /** Has something run on the node's thread, as an event of its own, and wakes the node. Not when the node has ended. */
    public void perform(Runnable action) {
        actions.add(action);
        wake();
    }

    /** Whether the node sleeps, or is about to. */
    public boolean isParked() {
        return isParked.get();
    }

    /** Wakes the node if it sleeps. */
    public void wake() {
        if (isParked.get() && isParked.compareAndSet(true, false)) {
            if (poller != null) {
                poller.wake();
            } else {
                LockSupport.unpark(owner);
            }
        }
    }

    /** Lets the node end in good order, though messages still come: its parts see to what they must, with the others. */
    public void stop() {
        isStopping = true;
        wake();
    }

    /** No more messages will come: the node takes what it has got, and ends in good order. */
    public void complete() {
        isComplete = true;
        stop();
    }

    /** Lets the node end after the step at hand, without a word. */
    public void kill() {
        isKilled = true;
        wake();
    }

    /** Whether somebody wants the node to end in good order. */
    public boolean isStopping() {
        return isStopping;
    }

    boolean isComplete() {
        return isComplete;
    }

    boolean isKilled() {
        return isKilled;
    }

    // ---- for the node's thread

    /** The next message, if there is one. */
    public @Nullable E poll() {
        var message = messages.poll();
        if (message != null) {
            room.giveBack(weight.applyAsInt(message));
        }
        return message;
    }

    /** The next action, if there is one. */
    @Nullable Runnable pollAction() {
        return actions.poll();
    }

    /** Takes in what the node's own sockets have, if it has some. */
    void fetch() {
        if (poller != null) {
            poller.poll();
        }
    }

    /** As {@link #isEmpty}, but looks at the node's own sockets before it says so. */
    boolean staysEmpty() {
        if (!isEmpty()) {
            return false;
        }
        fetch();
        return isEmpty();
    }

    /** Whether there is nothing to take. */
    public boolean isEmpty() {
        return messages.isEmpty() && actions.isEmpty();
    }

    /** Nobody will take what waits: it counts no longer. */
    void close() {
        room.close();
    }

    /**
     * Sleeps until somebody wakes the node, for a while at most; maybe for no reason not that long. Does not sleep when there is
     * something to take, or a condition holds that is made true before a {@link #wake}.
     *
     * @param nanos how long at most; {@link Long#MAX_VALUE} is for ever
     * @throws InterruptedException when the thread was interrupted
     */
    public void park(long nanos, BooleanSupplier mustStayAwake) throws InterruptedException {
        owner = Thread.currentThread(); // published by the flag
        isParked.set(true);
        if (isEmpty() && !mustStayAwake.getAsBoolean()) {
            if (poller != null) {
                poller.await(nanos);
            } else if (nanos == Long.MAX_VALUE) {
                LockSupport.park(this);
            } else {
                LockSupport.parkNanos(this, nanos);
            }
        }
        isParked.set(false);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
