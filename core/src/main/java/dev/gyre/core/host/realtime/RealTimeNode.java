package dev.gyre.core.host.realtime;

import dev.gyre.core.Authorizer;
import dev.gyre.core.FileWork;
import dev.gyre.core.Monitoring;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.Promise;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.loop.HostPort;
import dev.gyre.core.loop.NodeLoop;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One life of a node in real time, whatever carries its messages. A turn is a batch of messages, then what others want done on this thread, such as the ends of
 * syncs, then the timers that are due, and then all that was sent leaves and whoever sleeps is woken. So a timer without delay that a step sets fires when the
 * batch is over: a service that batches its work sets one at the first message of a turn.
 *
 * <pre>{@code
 * var inbox = new Inbox<Incoming>(capacity);               // other threads offer messages, and wake the node
 * try (var node = new RealTimeNode(setup, inbox, transport, disk)) {
 *     node.start(types, factory);
 *     node.live();                                         // until somebody stops, completes or kills the inbox
 * }
 * }</pre>
 *
 * <p>For the node's thread, the one that starts it. Others have the {@link Inbox}.
 */
public final class RealTimeNode implements AutoCloseable {
    /** Messages a turn: as many as clients have under way, so that a service that batches its work by turns writes them with one sync. */
    private static final int BATCH_MESSAGES = 1 << 12;

    /** A turn of slow steps is over after this long: timers, heartbeats among them, must not wait for much more. */
    private static final long BATCH_NANOS = 1_000_000;

    /** The clock is read this seldom, since most steps take less time than that; but more often when a turn begins, as one message of a megabyte may take it all. */
    private static final int MESSAGES_A_LOOK = 1 << 4;

    /** Those who answer a node with a disk have mostly fallen asleep during its fsync, so their answers take longer. */
    private static final int SPINS_WITH_DISK = 5;

    /** How long work that blocks is waited for when the node ends: whoever ends a process waits some ten seconds, and then kills it. */
    private static final long WORK_PATIENCE_NANOS = 5_000_000_000L;

    /** All nodes of a process have the same clock. */
    private static final long ORIGIN_NANOS = System.nanoTime();

    private static final Logger log = LoggerFactory.getLogger(RealTimeNode.class);

    /**
     * Who a node is, and how it lives.
     *
     * @param nodeIds all nodes of the cluster, in the order that all of them see
     * @param arguments what the service is to find in {@link dev.gyre.core.NodeContext#arguments}
     * @param threads what the names of the threads begin with that work for the node
     * @param spin how long it looks for messages before it sleeps, at least zero
     */
    public record Setup(String id, List<String> nodeIds, List<String> arguments, String threads, Duration spin) {}

    private final Inbox<?> inbox;
    private final Transport transport;
    private final NodeStorageAndIoThreads files;
    private final BlockingWorkPool works;
    private final Thread thread = Thread.currentThread();
    private final RandomGenerator random;
    private final NodeLoop loop;
    private final AdaptiveSpin vigil;
    private final GroupCommitDelay groupCommit;
    private final Watchdog watchdog;
    /** Something has come since the node slept last: more is likely to. */
    private boolean hasHeard;

    private End end = End.NOT_BEGUN;
    /** Until when an end is put off for work that blocks. */
    private long worksEndNanos = Long.MAX_VALUE;

    /** How far the end has come. */
    private enum End {
        NOT_BEGUN,
        /** The parts of the node see to what they must. */
        FAREWELL,
        /** Nothing more comes; the node takes what it has got. */
        LEAVING
    }

    /** A node that has no service yet. */
    public RealTimeNode(Setup setup, Inbox<?> inbox, Transport transport, StorageOpener disk) {
        this.inbox = inbox;
        this.transport = transport;
        this.files = new NodeStorageAndIoThreads(setup.id, setup.threads, disk, inbox::perform);
        this.works = new BlockingWorkPool(setup.id, setup.threads + "work", inbox::perform);
        this.random = new SplittableRandom(System.nanoTime()
                ^ Long.rotateLeft(ProcessHandle.current().pid(), 32)
                ^ Long.rotateLeft(setup.id.hashCode(), 16));
        this.loop = new NodeLoop(new Port(), setup.id, setup.nodeIds, setup.arguments);
        this.vigil = new AdaptiveSpin(setup.spin.toNanos());
        this.groupCommit = new GroupCommitDelay(RealTimeNode::nowNanos, inbox::staysEmpty);
        this.watchdog = new Watchdog(log, setup.id, setup.threads + "watchdog", Watchdog.THRESHOLD);
    }

    /** Makes the node's service. What the factory throws, this throws. */
    public <M, S> void start(PayloadTypes<M> types, ServiceFactory<M, S> factory) {
        loop.start(types, factory);
        watchdog.start();
    }

    /** The protocol that messages of a type belong to. For any thread, once the node has started. */
    public @Nullable PayloadTypes<?> protocolOf(String type) {
        return loop.protocolOf(type);
    }

    /**
     * Takes what comes until the node is to end. If that is in good order, its parts see to what they must, it takes what it has got, and its service is told of the
     * end.
     *
     * @throws InterruptedException when the thread is interrupted while the node has nothing to do; it may go on after
     */
    public void live() throws InterruptedException {
        watchdog.resume();
        try {
            takeTurns();
        } finally {
            watchdog.suspend();
        }
    }

    private void takeTurns() throws InterruptedException {
        while (!inbox.isKilled()) {
            watchdog.beginTurn();
            int taken = takeBatch();
            loop.runDueTimers();
            if (inbox.isStopping() && end != End.LEAVING) {
                worksEndNanos = Math.min(worksEndNanos, nowNanos() + WORK_PATIENCE_NANOS);
                leaveIfReady(taken == 0 && inbox.isEmpty() && !isBusy());
            }
            transport.flush();
            inbox.fetch();
            if (taken > 0 || !inbox.isEmpty()) {
                hasHeard = true;
            } else if (end == End.LEAVING && !isBusy()) {
                loop.endOfInput();
                transport.flush();
                return;
            } else {
                idle();
            }
        }
    }

    /** Whether something is under way whose end the node still takes. */
    private boolean isBusy() {
        return files.isBusy() || (works.isBusy() && nowNanos() < worksEndNanos);
    }

    private void leaveIfReady(boolean isIdle) {
        boolean isHearing = !inbox.isComplete();
        if (!isHearing && end == End.NOT_BEGUN && !isIdle) {
            return; // what it has got may still be done
        }
        end = End.FAREWELL;
        if (loop.isReadyToEnd(isHearing)) {
            transport.disconnect();
            end = End.LEAVING;
        }
    }

    private int takeBatch() {
        long endNanos = nowNanos() + BATCH_NANOS;
        int taken = 0;
        do {
            taken += takeMessages(endNanos) + takeActions();
        } while (taken > 0 && taken < BATCH_MESSAGES && mayDelaySync(endNanos) && groupCommit.awaitMore(taken));
        return taken;
    }

    /** Returns whether the turn has time left, and looks as if it will end with an fsync: a timer is due at a node with a disk. */
    private boolean mayDelaySync(long endNanos) {
        if (!files.isOnDisk() || inbox.isKilled()) {
            return false;
        }
        long now = nowNanos();
        return now < endNanos && loop.nextDeadlineNanos() <= now;
    }

    /** Returns 0 only when there is no message. */
    private int takeMessages(long endNanos) {
        int taken = 0;
        do {
            var message = transport.poll();
            if (message == null) {
                return taken;
            }
            loop.receive(message);
            transport.flushIfDue();
            taken++;
        } while (taken < BATCH_MESSAGES && !inbox.isKilled() && (!isLookDue(taken) || nowNanos() - endNanos < 0));
        return taken;
    }

    private static boolean isLookDue(int taken) {
        return taken % MESSAGES_A_LOOK == 0 || Integer.bitCount(taken) == 1;
    }

    private int takeActions() {
        int taken = 0;
        while (taken < BATCH_MESSAGES && !inbox.isKilled()) {
            var action = inbox.pollAction();
            if (action == null) {
                break;
            }
            loop.perform(action);
            transport.flushIfDue();
            taken++;
        }
        return taken;
    }

    /** Waits for something to do: awake for a short while if something came before, and then asleep. */
    @SuppressWarnings("ThreadPriorityCheck") // a hint to the scheduler: nothing here is right only because it is heeded
    private void idle() throws InterruptedException {
        long now = nowNanos();
        boolean isAwaitingWork = works.isBusy() && now < worksEndNanos;
        long deadline = Math.min(loop.nextDeadlineNanos(), isAwaitingWork ? worksEndNanos : Long.MAX_VALUE);
        long spinNanos = hasHeard ? vigil.endNanos(now) - now : 0;
        long endNanos = now + spinNanos * (files.isOnDisk() ? SPINS_WITH_DISK : 1);
        boolean isAwake = true;
        while (isAwake && now - endNanos < 0) {
            if (!inbox.staysEmpty() || mustNotSleep() || now >= deadline) {
                return;
            }
            long before = now;
            watchdog.beginTurn(); // spinning is not blocking
            Thread.yield();
            now = nowNanos();
            isAwake = vigil.goesOn(before, now);
        }
        long patience = deadline == Long.MAX_VALUE ? deadline : deadline - now;
        if (patience > 0) {
            hasHeard = false;
            watchdog.suspend();
            inbox.park(patience, this::mustNotSleep);
            watchdog.resume();
        }
    }

    private boolean mustNotSleep() {
        boolean isUnseen = worksEndNanos == Long.MAX_VALUE; // the wish to end, if there is one: work may never do
        return inbox.isKilled() || (inbox.isStopping() && (isUnseen || (end != End.FAREWELL && !isBusy())));
    }

    private static long nowNanos() {
        return System.nanoTime() - ORIGIN_NANOS;
    }

    /** Interrupts work that blocks, waits for what the disk is at, and gives the files back. */
    @Override
    public void close() {
        watchdog.close();
        inbox.close();
        works.close();
        files.close();
    }

    /** What the loop gets from the world. */
    private final class Port implements HostPort {
        @Override
        public long nowNanos() {
            return RealTimeNode.nowNanos();
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        /** Nodes that share a process share most of what fills it: they pass it on by reference. */
        @Override
        public long memoryBytes() {
            return Runtime.getRuntime().maxMemory();
        }

        @Override
        public int maxMessageBytes() {
            return transport.maxMessageBytes();
        }

        @Override
        public Monitoring monitoring() {
            return transport.monitoring();
        }

        @Override
        public PeerDirectory peers() {
            return transport.peers();
        }

        @Override
        public Authorizer authorizer() {
            return transport.authorizer();
        }

        @Override
        public boolean authenticatesClients() {
            return transport.authenticatesClients();
        }

        @Override
        public void gauge(String name, String which, double value) {
            transport.gauge(name, which, value);
        }

        @Override
        public long firstMessageId() {
            return transport.firstMessageId(random);
        }

        @Override
        public <M> void send(
                String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types) {
            if (!inbox.isKilled()) {
                transport.send(dest, msgId, inReplyTo, payload, types);
            }
        }

        @Override
        public Storage storage() {
            return files.storage();
        }

        @Override
        public <T> Promise<T> background(StorageFile file, FileWork<T> work) {
            return files.background(file, work);
        }

        @Override
        public <T> Promise<T> background(Callable<T> work, @Nullable Object request) {
            return works.begin(work, request);
        }

        @Override
        public boolean isNodeThread() {
            return Thread.currentThread().equals(thread);
        }

        @Override
        public void failed(Throwable failure) {
            transport.failed(failure);
        }
    }
}
