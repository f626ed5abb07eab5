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
import dev.gyre.core.health.HealthSource;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.core.loop.GroupNumbers;
import dev.gyre.core.loop.HostPort;
import dev.gyre.core.loop.NodeLoop;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One incarnation of a node that runs in real time, independently of how its messages are transported.
 *
 * <p>The node runs in <i>turns</i>. Each turn handles a batch of messages, then the actions that other threads have
 * queued, such as completed syncs, and then the due timers. Finally it flushes the output and wakes the receivers. A
 * timer with zero delay therefore fires at the end of the current batch, which lets a service do work once per batch.
 *
 * <p>A host creates the node on the thread that will run it, calls {@link #start} and {@link #run}, and then closes
 * it. Other threads interact with the node only through its {@link Inbox}.
 */
public final class RealTimeNode implements AutoCloseable {
    /**
     * The maximum number of messages per turn. It is large so that one sync can cover all requests that clients have in
     * flight.
     */
    private static final int BATCH_MESSAGES = 1 << 12;

    /** The maximum duration of a batch, which bounds the delay of timers such as heartbeats. */
    private static final long BATCH_NANOS = 1_000_000;

    /**
     * The number of messages between clock reads, which cost more than most steps. The clock is read more often early
     * in a turn, in case the messages are large.
     */
    private static final int MESSAGES_PER_CLOCK_READ = 1 << 4;

    /**
     * A node with a disk spins longer, because its peers have usually fallen asleep during its fsync and reply more
     * slowly.
     */
    private static final int SPINS_WITH_DISK = 5;

    /**
     * How long a graceful shutdown waits for background work. Process supervisors typically kill after about ten
     * seconds.
     */
    private static final long WORK_TIMEOUT_NANOS = 5_000_000_000L;

    /** All nodes of a process have the same clock. */
    private static final long ORIGIN_NANOS = System.nanoTime();

    private static final Logger log = SafeLogger.of(RealTimeNode.class);

    /**
     * The configuration of a node.
     *
     * @param id the node's id
     * @param nodeIds the ids of all nodes, in the same order on each of them
     * @param arguments the value of {@link dev.gyre.core.NodeContext#arguments}
     * @param threads the prefix for the names of the node's helper threads
     * @param spin how long the node polls for messages before it sleeps; not negative
     */
    public record Setup(String id, List<String> nodeIds, List<String> arguments, String threads, Duration spin) {}

    private final Inbox<?> inbox;
    private final Transport transport;
    private final HealthSource monitoring;
    private final NodeDisk disk;
    private final BlockingWorkPool backgroundWork;
    private final Thread thread = Thread.currentThread();
    private final RandomGenerator random;
    private final NodeLoop loop;
    private final AdaptiveSpin spinPolicy;
    private final GroupCommitDelay groupCommit;
    private final Watchdog watchdog;
    /** Whether input has arrived since the node last slept, which makes spinning worthwhile. */
    private boolean wasActive;

    private ShutdownPhase shutdown = ShutdownPhase.NOT_STARTED;
    /**
     * The time until which a shutdown waits for background work, or {@link Long#MAX_VALUE} before a shutdown is
     * noticed.
     */
    private long workDeadlineNanos = Long.MAX_VALUE;

    /** The phase of a graceful shutdown. */
    private enum ShutdownPhase {
        NOT_STARTED,
        /** The services' shutdown tasks are running. */
        RUNNING_TASKS,
        /** The transport is disconnected, and the node is handling its remaining input. */
        DRAINING
    }

    /** Creates a node whose thread is the calling thread. Its service is not started yet. */
    public RealTimeNode(Setup setup, Inbox<?> inbox, Transport transport, StorageOpener opener) {
        this.inbox = inbox;
        this.transport = transport;
        this.monitoring = transport.monitoring();
        var health = monitoring.health();
        this.disk = new NodeDisk(setup.id, setup.threads, opener, inbox::perform, health.watchDisk(setup.id));
        this.backgroundWork = new BlockingWorkPool(setup.id, setup.threads + "work", inbox::perform);
        this.random = new SplittableRandom(System.nanoTime()
                ^ Long.rotateLeft(ProcessHandle.current().pid(), 32)
                ^ Long.rotateLeft(setup.id.hashCode(), 16));
        this.loop = new NodeLoop(new Port(), setup.id, setup.nodeIds, setup.arguments);
        this.spinPolicy = new AdaptiveSpin(setup.spin.toNanos());
        this.groupCommit = new GroupCommitDelay(RealTimeNode::nowNanos, inbox::staysEmpty);
        this.watchdog = new Watchdog(log, setup.id, setup.threads + "watchdog", Watchdog.THRESHOLD, health.host());
    }

    /** Creates the node's service. An exception from the factory propagates. */
    public <M, S> void start(PayloadTypes<M> types, ServiceFactory<M, S> factory) {
        loop.start(types, factory);
        watchdog.start();
    }

    /**
     * Returns the protocol of a message type, or null if it is unknown. Any thread may call this once the node has
     * started.
     */
    public @Nullable PayloadTypes<?> protocolOf(String type) {
        return loop.protocolOf(type);
    }

    /** Reports that data is still arriving from a peer; see {@link dev.gyre.core.loop.Arrivals}. Thread-safe. */
    public void arriving(String peer) {
        inbox.perform(() -> loop.arriving(peer));
    }

    /**
     * Runs the node until it is killed or has shut down gracefully. A graceful shutdown runs the services' shutdown
     * tasks, handles the remaining input, and delivers {@link dev.gyre.core.Event.EndOfInput}.
     *
     * @throws InterruptedException if the thread is interrupted while the node is idle; calling this method again
     *     resumes the node
     */
    public void run() throws InterruptedException {
        watchdog.resume();
        try {
            runTurns();
        } finally {
            watchdog.suspend();
        }
    }

    private void runTurns() throws InterruptedException {
        while (!inbox.isKilled()) {
            watchdog.beginTurn();
            int taken = takeBatch();
            loop.runDueTimers();
            if (inbox.isStopping() && shutdown != ShutdownPhase.DRAINING) {
                workDeadlineNanos = Math.min(workDeadlineNanos, nowNanos() + WORK_TIMEOUT_NANOS);
                advanceShutdown(taken == 0 && inbox.isEmpty() && !isBusy());
            }
            transport.flush();
            inbox.fetch();
            disk.endTurn(transport.maySyncInline() && inbox.isEmpty());
            if (taken > 0 || !inbox.isEmpty()) {
                wasActive = true;
            } else if (shutdown == ShutdownPhase.DRAINING && !isBusy()) {
                loop.endOfInput();
                transport.flush();
                return;
            } else {
                idle();
            }
        }
    }

    /** Returns whether there is a pending operation that a graceful shutdown has to wait for. */
    private boolean isBusy() {
        return disk.isBusy() || (backgroundWork.isBusy() && nowNanos() < workDeadlineNanos);
    }

    private void advanceShutdown(boolean isIdle) {
        boolean isReceiving = !inbox.isComplete();
        if (!isReceiving && shutdown == ShutdownPhase.NOT_STARTED && !isIdle) {
            return; // finish the queued input before the shutdown tasks start
        }
        shutdown = ShutdownPhase.RUNNING_TASKS;
        if (loop.isReadyToEnd(isReceiving)) {
            transport.disconnect();
            shutdown = ShutdownPhase.DRAINING;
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

    /**
     * Returns whether the turn has time left, and looks as if it will end with an fsync: a timer is due at a node with
     * a disk.
     */
    private boolean mayDelaySync(long endNanos) {
        if (!disk.isOnDisk() || inbox.isKilled()) {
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
        } while (taken < BATCH_MESSAGES && !inbox.isKilled() && (!isClockReadDue(taken) || nowNanos() - endNanos < 0));
        return taken;
    }

    private static boolean isClockReadDue(int taken) {
        return taken % MESSAGES_PER_CLOCK_READ == 0 || Integer.bitCount(taken) == 1;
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

    /** Waits for input or the next timer. Spins briefly if the node has just been active, and then sleeps. */
    @SuppressWarnings("ThreadPriorityCheck") // only a hint to the scheduler; correctness does not depend on it
    private void idle() throws InterruptedException {
        long now = nowNanos();
        boolean isAwaitingWork = backgroundWork.isBusy() && now < workDeadlineNanos;
        long deadline = Math.min(loop.nextDeadlineNanos(), isAwaitingWork ? workDeadlineNanos : Long.MAX_VALUE);
        long spinNanos = wasActive ? spinPolicy.endNanos(now) - now : 0;
        long endNanos = now + spinNanos * (disk.isOnDisk() ? SPINS_WITH_DISK : 1);
        boolean isAwake = true;
        while (isAwake && now - endNanos < 0) {
            if (!inbox.staysEmpty() || mustNotSleep() || now >= deadline) {
                return;
            }
            long before = now;
            watchdog.beginTurn(); // spinning is not blocking
            Thread.yield();
            now = nowNanos();
            isAwake = spinPolicy.recordYield(before, now);
        }
        long timeoutNanos = deadline == Long.MAX_VALUE ? deadline : deadline - now;
        if (timeoutNanos > 0) {
            wasActive = false;
            watchdog.suspend();
            inbox.park(timeoutNanos, this::mustNotSleep);
            watchdog.resume();
        }
    }

    private boolean mustNotSleep() {
        boolean isUnseen = workDeadlineNanos
                == Long.MAX_VALUE; // the loop has not yet noticed a stop request, so it has set no deadline
        return inbox.isKilled()
                || (inbox.isStopping() && (isUnseen || (shutdown != ShutdownPhase.RUNNING_TASKS && !isBusy())));
    }

    private static long nowNanos() {
        return System.nanoTime() - ORIGIN_NANOS;
    }

    /** Interrupts background work, waits for running disk operations, and closes the storage. */
    @Override
    public void close() {
        watchdog.close();
        inbox.close();
        backgroundWork.close();
        disk.close();
    }

    /** The host facilities for the event loop. */
    private final class Port implements HostPort {
        @Override
        public long nowNanos() {
            return RealTimeNode.nowNanos();
        }

        @Override
        public long wallClockNanos() {
            return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
        }

        @Override
        public void performLater(Runnable action) {
            inbox.perform(action);
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        /**
         * Returns the whole heap even if nodes share the process, because they share most large objects by reference.
         */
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
            return monitoring;
        }

        @Override
        public PeerDirectory peers() {
            return transport.peers();
        }

        @Override
        public void recommend(String client, String node) {
            transport.recommend(client, node);
        }

        @Override
        public void identifyBy(GroupNumbers numbers) {
            transport.identifyBy(numbers);
        }

        @Override
        public Authorizer authorizer() {
            return transport.authorizer();
        }

        @Override
        public boolean knowsNode(String id) {
            return transport.knowsNode(id);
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
            return disk.storage();
        }

        @Override
        public <T> Promise<T> background(StorageFile file, FileWork<T> work) {
            return disk.background(file, work);
        }

        @Override
        public <T> Promise<T> background(Callable<T> work, @Nullable Object request) {
            return backgroundWork.begin(work, request);
        }

        @Override
        public <T> Promise<T> vitalBackground(Callable<T> work, @Nullable Object request) {
            return backgroundWork.beginVital(work);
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
