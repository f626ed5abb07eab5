package dev.gyre.core.simulation;

import dev.gyre.core.Administration;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.FileWork;
import dev.gyre.core.Internal;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Monitoring;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import dev.gyre.core.audit.CallbackAudit;
import dev.gyre.core.audit.Resource;
import dev.gyre.core.audit.RunAudit;
import dev.gyre.core.audit.UnexplainedFinding;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.config.Configuration;
import dev.gyre.core.explain.Inspector;
import dev.gyre.core.explain.NodeRecorder;
import dev.gyre.core.explain.Transmission;
import dev.gyre.core.harness.Dice;
import dev.gyre.core.harness.Draws;
import dev.gyre.core.health.Health;
import dev.gyre.core.health.HealthSource;
import dev.gyre.core.loop.CallbackObserver;
import dev.gyre.core.loop.HostPort;
import dev.gyre.core.loop.LoopObserver;
import dev.gyre.core.loop.NodeLoop;
import dev.gyre.core.loop.RemoteCalls;
import dev.gyre.core.types.Origin;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node on a {@link Timeline}, with a simulated disk and clock, that can be crashed, paused and restarted. It runs the
 * same event loop as the real hosts. This is a low-level class for custom test harnesses; scenarios use {@link Fault}s
 * instead. It is not thread-safe.
 *
 * @param <M> the payload type of the service
 * @param <S> the signal type of the service
 * @hidden
 */
@Internal
public final class SimulatedNode<M, S> implements SimulatedNetwork.Endpoint {
    /** The delay before background work runs, and again before its outcome reaches the node. */
    private static final Latency WORK = Latency.exponential(Duration.ofMillis(2));

    /**
     * The values with which a node is started.
     *
     * @param id the node's id
     * @param nodeIds the value of {@link dev.gyre.core.NodeContext#nodeIds}
     * @param arguments the value of {@link dev.gyre.core.NodeContext#arguments}
     * @hidden
     */
    @Internal
    public record Identity(String id, List<String> nodeIds, List<String> arguments) {}

    /**
     * A listener for the failures and disk activity of a node, which also selects the checks that apply to it.
     *
     * @hidden
     */
    @FunctionalInterface
    @Internal
    public interface Watcher {
        /**
         * Called when the service throws an unexpected exception, or when its replica has diverged. After an
         * {@link InvariantViolation} or an {@link Error}, such as a failed assertion, the node has also crashed.
         */
        void failed(String node, Throwable failure);

        /** Called when the node has crashed because of a {@link StorageException}. */
        default void stopped(String node, StorageException failure) {}

        /**
         * Called after each step of the node, including its start and a step that stopped it. A step handles one
         * message, one completion or the timers that are due, and then the signals that this has caused.
         */
        default void stepped(SimulatedNode<?, ?> node) {}

        /** Called with a short description of each event on the node's disk, such as a completed sync. */
        default void disk(String node, String what) {}

        /** Called when the service evaluates a {@linkplain SimulationHooks#sometimes sometimes assertion}. */
        default void sometimes(String name, boolean condition) {}

        /** Called when a {@linkplain SimulationHooks#fault fault point} of the service fires. */
        default void faultPoint(String node, String name) {}

        /** Returns the comparison to which the node reports the states of its replicas, if there is one. */
        default Optional<ReplicaComparison> replicas() {
            return Optional.empty();
        }

        /** Returns whether a message is between two clusters, so that its sender is a client to its receiver. */
        default boolean isRemote(Letter letter) {
            return false;
        }

        /** Returns whether the node should take snapshots early and often. */
        default boolean wantsEarlySnapshots() {
            return false;
        }
    }

    /** The event that a step handles. */
    private enum Cause {
        START("started"),
        MESSAGE("handled"),
        ARRIVAL("noticed an arriving message"),
        TIMER("a timer fired"),
        SYNC("a sync completed"),
        WORK("background work completed"),
        TRIGGER("a trigger fired"),
        SHUTDOWN("was asked to shut down"),
        ADMINISTRATION("handled a request of the operator");

        private final String description;

        Cause(String description) {
            this.description = description;
        }
    }

    /** Each incarnation takes a snapshot after 512 bytes to 16 KiB of log, which is up to a few hundred entries. */
    private static final int MIN_SNAPSHOT_BYTES = 512;

    private static final int SNAPSHOT_DOUBLINGS = 5;

    /** Syncs then take 20 ms, as on a busy hard disk. */
    private static final double SLOWNESS_MAX = 40;

    /** Work on a file then waits 300 ms, as a large snapshot would take. */
    private static final double FILE_WORK_SLOWNESS_MAX = 600;

    /** Other runs keep a fast disk, because a slow one leaves time for fewer elections. */
    private static final int RUNS_PER_SLOW_DISK = 4;

    /** The interval at which a node that is shutting down is asked whether it has finished. */
    private static final long SHUTDOWN_POLL_NANOS = 5_000_000;

    /** The further time that a shutdown gets when the node is wanted again, which covers a farewell's default timeout. Then it is killed, as an orchestrator would do. */
    private static final long SHUTDOWN_GRACE_NANOS = 6_000_000_000L;

    /** One version of the node's program. */
    private record Code<P, T>(PayloadTypes<P> types, ServiceFactory<P, T> factory) {}

    /** The stages of a graceful shutdown. */
    private enum Shutdown {
        NONE,
        FAREWELLS,
        /** The node no longer receives messages, and waits for its disk and its background work. */
        DRAINING
    }

    private Identity identity;
    private Code<?, ?> code;
    private boolean isUpgraded;
    private final RunAudit audit;
    private final NodeFindings findings;
    private final Timeline timeline;
    private final Consumer<Letter> outlet;
    private final RandomStreams streams;
    private final Watcher watcher;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final SimulatedDisk disk;
    private final FaultPointSwitch faultPoints;
    private final StepTime time;

    // These are null unless the run is a recorded replay.
    private final @Nullable NodeRecorder recorder;
    private final @Nullable LetterRecorder letters;

    private SkewedClock clock;
    private Cause lastCause = Cause.START;
    private @Nullable Letter lastDelivery;
    private boolean isMachineOn;
    private boolean keepsCacheWhenStopped;
    private int wipes;
    private long wallClockOffsetNanos;
    private boolean restartsClock;
    private @Nullable WireFormat wireFormat;
    private @Nullable Incarnation incarnation;
    private boolean isPaused;
    private boolean isSwitchedOff;
    private int incarnations;
    private double workLoss;
    private boolean wasCorrupted;
    private int minSnapshotBytes = MIN_SNAPSHOT_BYTES;
    private double workSlowness = 1;
    private int signalBudget = StepBudget.DEFAULT_STEPS;

    private SimulatedNode(Builder<M, S> parts, Timeline timeline, Consumer<Letter> outlet) {
        this.identity = parts.identity;
        this.code = new Code<>(PayloadTypes.of(parts.payloads), parts.factory);
        this.audit = timeline.audit();
        this.findings = new NodeFindings(parts.identity.id, timeline, this::fail);
        this.streams = parts.streams;
        this.watcher = parts.watcher;
        this.timeline = timeline;
        this.outlet = outlet;
        this.recorder =
                timeline.recorder().map(run -> run.node(parts.identity.id)).orElse(null);
        this.letters = timeline.letters();
        this.time = new StepTime(timeline, streams, identity.id);
        this.clock = new SkewedClock(time);
        this.faultPoints = new FaultPointSwitch(streams, identity.id);
        this.disk = new SimulatedDisk(
                identity.id, timeline, streams.dice("disk " + identity.id), what -> watcher.disk(identity.id, what));
    }

    /**
     * The configuration from which a node is created.
     *
     * @param identity the node's id, peers and arguments
     * @param payloads the sealed interface of the service's payloads
     * @param factory creates the service at every start
     * @param streams the source of randomness for the service and the disk
     * @param watcher the listener for failures and disk events
     * @hidden
     */
    @Internal
    public record Builder<M, S>(
            Identity identity,
            Class<M> payloads,
            ServiceFactory<M, S> factory,
            RandomStreams streams,
            Watcher watcher) {
        /**
         * Creates the node on {@code timeline}, without starting it.
         *
         * @param outlet receives the messages that the node sends
         */
        public SimulatedNode<M, S> on(Timeline timeline, Consumer<Letter> outlet) {
            return new SimulatedNode<>(this, timeline, outlet);
        }
    }

    /**
     * Starts the node with a new service and its existing disk. This has no effect if the node is running. One that is shutting
     * down starts when it has ended.
     */
    public void start() {
        if (incarnation != null) {
            incarnation.restartAfterShutdown();
        } else if (!isSwitchedOff) {
            var started = new Incarnation(streams.dice("node " + identity.id, incarnations), incarnations);
            incarnations++;
            incarnation = started;
            isMachineOn = true;
            started.step(Cause.START, null, started::startService);
        }
    }

    /**
     * Stops the node as a power loss would. Unsynced writes may be kept, lost or torn, including those of a process
     * that was killed earlier.
     */
    public void crash() {
        endIncarnation();
        if (isMachineOn) {
            isMachineOn = false;
            disk.crash();
            if (recorder != null) {
                recorder.crashed(/* losesPower= */ true);
            }
        }
    }

    /**
     * Ends the node's process while its machine keeps running. Unsynced changes stay readable, but a later
     * {@link #crash} may lose them until they are synced. A sync in progress may or may not take effect.
     */
    public void killProcess() {
        if (recorder != null && isUp()) {
            recorder.crashed(/* losesPower= */ false);
        }
        endIncarnation();
        disk.killProcess();
    }

    /**
     * Begins a graceful shutdown, as a process does when it is told to terminate. The node finishes its
     * {@link dev.gyre.core.Farewell}s, its syncs and its background work, and its services then get the end of their input.
     *
     * @since 0.5.0
     */
    public void shutDown() {
        if (incarnation != null) {
            incarnation.shutDown();
        }
    }

    /** Makes the node run another program from its next start on. */
    <P, T> void upgrade(Class<P> payloads, ServiceFactory<P, T> factory) {
        code = new Code<>(PayloadTypes.of(payloads), factory);
        isUpgraded = true;
        audit.upgraded();
    }

    /** Makes a {@link StorageException} end the node as {@link #killProcess} does, instead of as a power loss. */
    public void keepCacheWhenStopped() {
        keepsCacheWhenStopped = true;
    }

    private void fail(Throwable failure) {
        if (recorder != null) {
            var text = failure instanceof UnexplainedFinding ? failure.getMessage() : "throws " + failure;
            recorder.failed(String.valueOf(text), UserFrames.of(failure));
        }
        watcher.failed(identity.id, failure);
    }

    private void endIncarnation() {
        if (incarnation != null) {
            incarnation.end();
            incarnation = null;
        }
        isPaused = false;
        waiting.clear();
    }

    /** Crashes the node, and keeps {@link #start} from starting it until it is switched on. */
    void switchOff() {
        isSwitchedOff = true;
        crash();
    }

    /** Starts the node, even if it was switched off. */
    void switchOn() {
        isSwitchedOff = false;
        start();
    }

    boolean isSwitchedOff() {
        return isSwitchedOff;
    }

    /** Crashes the node and empties its disk. */
    public void wipe() {
        wipe(identity);
    }

    /** Crashes the node and empties its disk. It starts with {@code next} from now on. */
    void wipe(Identity next) {
        crash();
        disk.wipe();
        findings.diskFault();
        wipes++;
        identity = next;
    }

    /** Sets how many signals the node may handle in one step before it fails as a livelock. */
    void limitSignals(int signals) {
        signalBudget = signals;
    }

    /** Returns the node's id. */
    public String id() {
        return identity.id;
    }

    /** Returns the object that the service's factory returned, or an empty result if the node is down. */
    public Optional<Object> service() {
        return incarnation == null ? Optional.empty() : incarnation.service;
    }

    /**
     * Returns the application's objects in the running node by name: the node's service, whose name is empty, the services that
     * it embeds, and whatever its components {@linkplain Inspector#hosts host}.
     */
    Map<String, Supplier<Optional<?>>> parts() {
        return incarnation == null ? Collections.emptyMap() : incarnation.hooks.parts;
    }

    /** Returns how often the node has been started. */
    public int incarnation() {
        return incarnations;
    }

    /** Returns how often the node's disk has been emptied. */
    int wipes() {
        return wipes;
    }

    /** Returns the message of the current or latest step, if that step handled one. */
    public Optional<Letter> lastDelivery() {
        return Optional.ofNullable(lastDelivery);
    }

    /** Describes the current or latest step, such as "handled vote from n1" or "a timer fired". */
    public String describeStep() {
        return lastDelivery == null
                ? lastCause.description
                : lastCause.description + " " + lastDelivery.type() + " from " + lastDelivery.src();
    }

    /** Returns whether the node's files or their names have changes that no successful sync has covered. */
    public boolean hasUnsyncedWrites() {
        return disk.hasUnsyncedChanges();
    }

    /**
     * Returns how often the node has created, renamed or deleted a file.
     *
     * @since 0.6.0
     */
    public long folderChanges() {
        return disk.nameChanges();
    }

    /**
     * Returns whether all that the node has written is durable, and it knows that. A service may hold further writes back until
     * it learns that a sync has completed.
     */
    boolean hasSyncedEverything() {
        return !disk.hasUnsyncedChanges() && !disk.isSyncing() && waiting.isEmpty();
    }

    Identity identity() {
        return identity;
    }

    /** Returns whether the node is running a service that offers an administration. */
    boolean offersAdministration() {
        return incarnation != null && incarnation.hooks.administration != null;
    }

    /** Calls the administration of the node's service, unless the node is down or paused. */
    void administer(Consumer<Administration> request) {
        var current = incarnation;
        if (current != null && !isPaused) {
            var administration = current.administration();
            current.perform(Cause.ADMINISTRATION, () -> request.accept(administration));
        }
    }

    /**
     * Returns the {@link Administration#progress} of the node's service, or nothing if the node is down or paused, or
     * if its service cannot be administered.
     */
    public OptionalLong progress() {
        var administration = incarnation == null || isPaused ? null : incarnation.hooks.administration;
        return administration == null ? OptionalLong.empty() : administration.progress();
    }

    /** Suspends the node. Messages and completions are queued, and timers do not fire until it is resumed. */
    public void pause() {
        isPaused = incarnation != null;
        if (incarnation != null) {
            incarnation.wake.cancel();
        }
    }

    /** Resumes the node, which first handles the queued events and then fires the overdue timers. */
    public void resume() {
        isPaused = false;
        catchUp();
    }

    /** Returns whether the node is suspended. */
    public boolean isPaused() {
        return isPaused;
    }

    /** Returns whether the node is in a slow step, so that its state is already that of a later time. */
    boolean isBusy() {
        return incarnation != null && incarnation.isBusy;
    }

    private boolean canStep() {
        return !isPaused && !isBusy();
    }

    private void catchUp() {
        while (!waiting.isEmpty() && canStep()) {
            waiting.remove().run();
        }
        fireTimers();
    }

    private void fireTimers() {
        if (incarnation != null && canStep()) {
            incarnation.fireTimers();
        }
    }

    /**
     * Makes steps take up to {@code max}, though most stay far shorter. The node's clocks advance during a step, its
     * messages leave later, and other events wait. Zero makes steps instantaneous again.
     *
     * @throws IllegalArgumentException if {@code max} is negative
     */
    public void slowSteps(Duration max) {
        if (max.isNegative()) {
            throw new IllegalArgumentException("the duration of a step must not be negative, but was " + max);
        }
        time.setMaxNanos(max.toNanos());
    }

    /** Multiplies the duration of syncs by {@code factor}. A factor of 1 restores the normal speed. */
    public void slowDisk(double factor) {
        disk.slow(factor);
    }

    /** Sets whether syncs are kept from completing. */
    public void hangDisk(boolean isHung) {
        disk.hang(isHung);
    }

    /** Repairs a slow, hung, full or failing disk. */
    public void mendDisk() {
        disk.slow(1);
        disk.hang(false);
        disk.fill(false);
        disk.fail(false);
    }

    /** Sets whether the disk is full, so that creating or growing a file fails. */
    public void fillDisk(boolean isFull) {
        findings.diskFault();
        disk.fill(isFull);
    }

    /** See {@link SimulationRun#resizeDisk}. */
    public void resizeDisk(long totalBytes, long otherBytes) {
        disk.resize(totalBytes, otherBytes);
    }

    /** Sets whether syncs fail. */
    public void failSyncs(boolean isFailing) {
        findings.diskFault();
        disk.fail(isFailing);
    }

    /** Flips a bit on the disk, as {@link Fault.FlippedBit} describes. */
    public void corruptDisk(double where) {
        findings.diskFault();
        disk.corrupt(where);
        wasCorrupted = true;
    }

    /**
     * Returns whether a bit on the disk has ever been flipped.
     *
     * @since 0.6.0
     */
    public boolean wasCorrupted() {
        return wasCorrupted;
    }

    /**
     * Sets the probability that background work has an unknown outcome, which models a lost message to an external
     * system.
     *
     * @since 0.5.0
     */
    public void loseWork(double probability) {
        workLoss = probability;
    }

    /**
     * Moves the node's clock forward by {@code jump} and sets its rate, where 1 is accurate.
     *
     * @throws IllegalArgumentException if {@code jump} is negative or {@code rate} is not positive
     */
    public void skew(Duration jump, double rate) {
        clock = clock.changed(jump, rate);
        fireTimers();
    }

    /**
     * Moves both clocks of the node forward without changing their rate, even if the node is down or paused.
     *
     * @throws IllegalArgumentException if {@code jump} is negative
     */
    public void jumpClock(Duration jump) {
        clock = clock.jumped(jump);
        fireTimers();
    }

    /** Sets the difference between the node's time of day and the one that follows from its monotonic clock. */
    public void offsetWallClock(Duration offset) {
        wallClockOffsetNanos = offset.toNanos();
    }

    /** Gives the monotonic clock a new origin at every later start of the node. */
    public void restartClockWithNode() {
        restartsClock = true;
    }

    /** Makes the node's messages pass through the codec that a process uses, and obey its size limit. */
    public void encodeMessages() {
        wireFormat = new WireFormat();
    }

    /**
     * Draws the speeds of the disk and of background work, and how early snapshots are taken. They are the same on all nodes of a
     * run. A slow machine leaves time for a fault or a request between the start of some work and its end.
     *
     * @since 0.5.0
     */
    public void drawMachine() {
        var random = streams.fork("machine");
        disk.setUsualSlowness(random.nextInt(RUNS_PER_SLOW_DISK) == 0 ? Draws.logUniform(random, 4, SLOWNESS_MAX) : 1);
        workSlowness = Draws.logUniform(random, 1, SLOWNESS_MAX);
        minSnapshotBytes = Draws.oneOf(random, List.of(MIN_SNAPSHOT_BYTES / 16, MIN_SNAPSHOT_BYTES));
        disk.setWorkSlowness(random.nextBoolean() ? Draws.logUniform(random, SLOWNESS_MAX, FILE_WORK_SLOWNESS_MAX) : 1);
    }

    /** Sets the probability with which the enabled fault points of the service fire. */
    public void fireFaultPoints(double probability) {
        faultPoints.setProbability(probability);
    }

    /** Returns the time at which the node last reported that it leads a group, if it still leads one. */
    public OptionalLong leadsSince() {
        return incarnation == null || incarnation.hooks.ledGroups.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(incarnation.hooks.electedNanos);
    }

    /**
     * Returns whether the node would answer a readiness probe with success. A service that has never reported its readiness
     * claims nothing, and so does not count as ready.
     */
    public boolean reportsReady() {
        return incarnation != null
                && !isPaused
                && incarnation.hooks.hasBeenReady
                && incarnation.hooks.health.notReadyReasons().isEmpty();
    }

    /** Returns whether the node is running. A paused node counts as running. */
    public boolean isUp() {
        return incarnation != null;
    }

    @Override
    public void arriving(String src) {
        var current = incarnation;
        if (current != null && !isPaused) {
            current.perform(Cause.ARRIVAL, () -> current.loop.arriving(src));
        }
    }

    @Override
    public void receive(Letter letter) {
        if (letters != null) {
            letters.queued(letter);
        }
        var current = incarnation;
        if (current == null || current.shutdown == Shutdown.DRAINING) {
            return;
        }
        if (canStep()) {
            findings.received(letter, incarnations);
            current.step(Cause.MESSAGE, letter, current.deliver);
        } else {
            waiting.add(() -> receive(letter));
        }
    }

    @Override
    public Optional<String> refusal(Letter letter) {
        return refusal();
    }

    /** Returns the reason why messages to this node are dropped, or an empty result if the node is running. */
    public Optional<String> refusal() {
        return incarnation == null || incarnation.shutdown == Shutdown.DRAINING
                ? Optional.of(identity.id + " is down")
                : Optional.empty();
    }

    /** Draws the first reading of a new monotonic clock: zero, or as if the process had been running for up to a day. */
    private long drawUptimeNanos() {
        var random = streams.dice("uptime of " + identity.id, incarnations);
        return random.nextBoolean() ? 0 : random.nextLong(Duration.ofDays(1).toNanos());
    }

    /** The hooks of one incarnation. Metrics are discarded. */
    private final class Hooks implements HealthSource, Inspector, SimulationHooks {
        private final Optional<ReplicaComparison> replicas = watcher.replicas();
        private final boolean runsNewerVersion = isUpgraded;
        private final Set<String> ledGroups = new TreeSet<>();
        private final Map<String, Supplier<Optional<?>>> parts = new LinkedHashMap<>();
        private final Health health = new Health(timeline::nowNanos, Health.DEFAULT_STALL_TIMEOUT);
        private @Nullable Administration administration;
        private OptionalInt snapshotAfterBytes = OptionalInt.empty();
        private long electedNanos;
        private boolean hasBeenReady;

        @Override
        public Health health() {
            return health;
        }

        @Override
        public void notReady(String component, Problem reason) {
            health.notReady(component, reason);
        }

        @Override
        public void ready(String component) {
            health.ready(component);
            hasBeenReady = true;
        }

        @Override
        public void leads(String group, boolean isLeader) {
            if (!isLeader) {
                ledGroups.remove(group);
            } else if (ledGroups.add(group)) {
                electedNanos = timeline.nowNanos();
            }
        }

        @Override
        public boolean fault(String name) {
            audit.used(Resource.FAULT_POINTS);
            boolean fires = faultPoints.fires(name);
            if (fires) {
                watcher.faultPoint(identity.id, name);
            }
            return fires;
        }

        @Override
        public OptionalInt snapshotAfterBytes() {
            if (!watcher.wantsEarlySnapshots()) {
                return OptionalInt.empty();
            }
            if (snapshotAfterBytes.isEmpty()) {
                var random = streams.dice("snapshots of " + identity.id, incarnations);
                snapshotAfterBytes = OptionalInt.of(minSnapshotBytes << random.nextInt(SNAPSHOT_DOUBLINGS + 1));
            }
            return snapshotAfterBytes;
        }

        @Override
        public void applied(String group, long index, Object state) {
            showState(group, state);
            replicas.ifPresent(all -> checked("comparison of replicas"));
            replicas.flatMap(all -> all.applied(identity.id, group, index, state))
                    .ifPresent(this::diverged);
        }

        @Override
        public void restored(String group, long index, Object state) {
            showState(group, state);
            replicas.ifPresent(all -> checked("comparison of a restored state"));
            replicas.flatMap(all -> all.restored(identity.id, group, index, state))
                    .ifPresent(this::diverged);
        }

        private void showState(String group, Object state) {
            if (recorder != null) {
                recorder.replicates(group, state);
            }
        }

        @Override
        public void show(String name, Supplier<Map<String, Object>> summary) {
            if (recorder != null) {
                recorder.show(name, summary);
            }
        }

        @Override
        public void hosts(String name, Supplier<Optional<?>> current) {
            parts.put(name, current);
            if (recorder != null) {
                recorder.hosts(name, current);
            }
        }

        @Override
        public Consumer<Outcome<?>> requests(Object request, boolean isQuery) {
            return (recorder == null ? Inspector.NONE : recorder).requests(request, isQuery);
        }

        @Override
        public void applies(Object machine, long index, Object command, @Nullable Object reply) {
            if (recorder != null) {
                recorder.applies(machine, index, command, reply);
            }
        }

        @Override
        public void notifies(String what, Object value) {
            if (recorder != null) {
                recorder.notifies(what, value);
            }
        }

        @Override
        public void runs(Object code) {
            audit.inspect(code.getClass());
        }

        @Override
        public void releaseAfterRun(Runnable release) {
            timeline.releaseAfterRun(release);
        }

        @Override
        public void threw(String what, Throwable failure) {
            findings.threw(what, failure);
        }

        @Override
        public void found(Problem problem) {
            findings.found(problem);
        }

        @Override
        public void checked(String what) {
            audit.observations().check(what).increment();
        }

        private void diverged(String difference) {
            fail(new AssertionError(difference));
        }

        @Override
        public void sometimes(String name, boolean condition) {
            watcher.sometimes(name, condition);
        }

        @Override
        public <T> Optional<T> comparison(Class<T> type, Supplier<T> create) {
            return replicas.map(all -> all.shared(type, runsNewerVersion, create));
        }

        @Override
        public void administer(Administration offered) {
            administration = offered;
        }
    }

    /** One run of the node, from a start to a crash. Events scheduled for one incarnation never reach the next. */
    private final class Incarnation implements HostPort, SimulatedDisk.Incarnation {
        private final Dice random;
        private final long firstMessageId;
        /** The reading of the node's clock at which this incarnation's monotonic clock shows zero. */
        private final long originNanos = restartsClock ? clock.nowNanos() - drawUptimeNanos() : 0;

        private final NodeLoop loop;
        private final Runnable runDueTimers;
        private final Runnable deliver;
        private final Runnable wakeUp = this::fireTimers;
        private Optional<Object> service = Optional.empty();
        private boolean isBusy;
        private Shutdown shutdown = Shutdown.NONE;
        private boolean restartsAfterShutdown;
        private int openWork;
        private Timeline.Handle wake = timeline.at(0, () -> {});
        private final Hooks hooks = new Hooks();
        private final Storage storage = disk.mount(this, hooks.health.watchDisk(identity.id));
        private final Optional<String> name = Optional.of(identity.id);
        private int signalsInStep;
        private boolean isOver;
        private @Nullable RandomGenerator workRandom;
        private final NodeThread thread = new NodeThread(identity.id);

        Incarnation(Dice random, int number) {
            this.random = random;
            this.firstMessageId = 1 + number * RemoteCalls.IDS_PER_INCARNATION;
            this.loop = new NodeLoop(this, identity.id, identity.nodeIds, identity.arguments);
            this.runDueTimers = loop::runDueTimers;
            this.deliver = () -> {
                var letter = Objects.requireNonNull(lastDelivery);
                loop.receive(letter.toMessage(senderOf(letter)));
            };
            wake.cancel();
        }

        private String senderOf(Letter letter) {
            return letter.isRequest() && watcher.isRemote(letter)
                    ? RemoteCalls.connection(letter.src(), letter.msgId().getAsLong(), incarnations - 1L)
                    : letter.src();
        }

        void startService() {
            hooks.parts.put("", () -> service);
            startService(code);
        }

        private <P, T> void startService(Code<P, T> program) {
            var checked = Configuration.withFlags(
                    identity.arguments, program.factory, warning -> hooks.found(Problem.unclassified(warning)));
            loop.<P, T>start(program.types, context -> {
                var created = checked.create(context);
                service = Optional.ofNullable(created);
                return created;
            });
        }

        void shutDown() {
            if (shutdown == Shutdown.NONE) {
                shutdown = Shutdown.FAREWELLS;
                perform(Cause.SHUTDOWN, () -> {
                    var unused = loop.isReadyToEnd(true);
                    after(0, this::continueShutdown);
                });
            }
        }

        private void continueShutdown() {
            if (loop.isReadyToEnd(true)) {
                shutdown = Shutdown.DRAINING;
            }
            if (shutdown == Shutdown.DRAINING && canStep() && !disk.isSyncing() && openWork == 0) {
                step(Cause.SHUTDOWN, null, loop::endOfInput);
                after(0, this::endShutdown);
            } else {
                after(SHUTDOWN_POLL_NANOS, this::continueShutdown);
            }
        }

        private void endShutdown() {
            killProcess();
            if (restartsAfterShutdown) {
                start();
            }
        }

        void restartAfterShutdown() {
            if (shutdown != Shutdown.NONE && !restartsAfterShutdown) {
                restartsAfterShutdown = true;
                after(SHUTDOWN_GRACE_NANOS, this::endShutdown);
            }
        }

        void fireTimers() {
            if (loop.nextDeadlineNanos() <= nowNanos()) {
                step(Cause.TIMER, null, runDueTimers);
            } else {
                scheduleWakeUp();
            }
        }

        /** Runs {@code code} on the event loop, and then waits for the end of the step or for the next timer. */
        @SuppressWarnings("EnumOrdinal") // only tells the draws of different steps apart
        void step(Cause cause, @Nullable Letter delivery, Runnable code) {
            lastCause = cause;
            lastDelivery = delivery;
            signalsInStep = 0;
            random.about(delivery == null ? cause.ordinal() : delivery.type().hashCode());
            time.beginStep();
            if (recorder == null || letters == null) {
                execute(code);
            } else {
                executeRecorded(recorder, letters.find(delivery), code);
            }
            time.endStep();
            if (time.leadNanos() > 0) {
                isBusy = true;
                wake.cancel();
                after(0, () -> {
                    isBusy = false;
                    catchUp();
                });
            } else if (!isOver) {
                scheduleWakeUp();
            }
            watcher.stepped(SimulatedNode.this);
        }

        private void executeRecorded(NodeRecorder steps, Optional<Transmission> message, Runnable code) {
            steps.run(describeStep(), () -> {
                message.ifPresent(steps::received);
                if (lastCause == Cause.START) {
                    steps.starting();
                    execute(code);
                    service.ifPresent(steps::created);
                } else {
                    execute(code);
                }
            });
        }

        /** Replaces the wake-up even if its time is the same, so that it follows the other events of that instant. */
        private void scheduleWakeUp() {
            wake.cancel();
            long deadline = loop.nextDeadlineNanos();
            if (deadline != Long.MAX_VALUE) {
                wake = timeline.at(clock.whenItShows(originNanos + deadline), wakeUp);
            }
        }

        /** Schedules an action from the time that the node has reached. The end of this incarnation prevents it. */
        private void after(long delayNanos, Runnable action) {
            timeline.after(time.leadNanos() + delayNanos, () -> {
                if (!isOver) {
                    action.run();
                }
            });
        }

        /** Runs code of the service, and crashes the node if that throws something that would end its process. */
        private void execute(Runnable code) {
            var outer = timeline.runningNode();
            timeline.setRunningNode(name);
            try {
                thread.run(code);
            } catch (StorageException e) {
                if (keepsCacheWhenStopped) {
                    killProcess();
                } else {
                    crash();
                }
                if (recorder != null) {
                    recorder.logged("stopped by " + e);
                }
                watcher.stopped(identity.id, e);
                findings.stopped(e);
            } catch (Error | InvariantViolation e) {
                crash();
                fail(e);
            } finally {
                timeline.setRunningNode(outer);
            }
        }

        void end() {
            isOver = true;
            wake.cancel();
        }

        @Override
        public void run(Runnable action) {
            perform(Cause.SYNC, action);
        }

        void perform(Cause cause, Runnable action) {
            if (canStep()) {
                step(cause, null, () -> loop.perform(action));
            } else {
                waiting.add(() -> perform(cause, action));
            }
        }

        Administration administration() {
            if (hooks.administration == null) {
                throw new IllegalStateException("the simulation has administration, but the service of " + identity.id
                        + " cannot be administered: embed a RaftService, or call"
                        + " SimulationHooks.of(node).administer(...) in its constructor");
            }
            return hooks.administration;
        }

        @Override
        public Monitoring monitoring() {
            return hooks;
        }

        @Override
        public Storage storage() {
            return recorder == null ? storage : recorder.watch(storage);
        }

        @Override
        public LoopObserver observer() {
            return recorder == null ? LoopObserver.NONE : recorder;
        }

        @Override
        public CallbackObserver callbackObserver() {
            return new CallbackAudit(findings::outcomeIgnored);
        }

        @Override
        public <T> Promise<T> background(Callable<T> work, @Nullable Object request) {
            var chance = workRandom;
            if (chance == null) { // a separate stream, so that background work does not shift other random choices
                chance = streams.dice("work of " + identity.id, incarnations);
                workRandom = chance;
            }
            return begin(work, chance);
        }

        @Override
        public <T> Promise<T> background(StorageFile file, FileWork<T> work) {
            return file.background(new FileWork<T>() {
                @Override
                public T run(StorageFile view) throws IOException {
                    return work.run(view);
                }

                @Override
                public Outcome<T> attempt(StorageFile view) {
                    return thread.inBackground(() -> work.attempt(view));
                }
            });
        }

        /**
         * Schedules background work, and the delivery of its outcome after a further delay. A crash can prevent either.
         */
        private <T> Promise<T> begin(Callable<T> work, RandomGenerator chance) {
            audit.used(Resource.BACKGROUND_WORK);
            var promise = new Promise<T>();
            openWork++;
            promise.whenDone(outcome -> openWork--);
            after(
                    WORK.sampleNanos(chance, workSlowness),
                    () -> execute(() -> {
                        boolean isLost = chance.nextDouble() < workLoss;
                        var outcome = thread.inBackground(() -> isLost ? lost(work, chance) : Outcome.attempt(work));
                        after(WORK.sampleNanos(chance), () -> perform(Cause.WORK, () -> promise.complete(outcome)));
                    }));
            return promise;
        }

        /** Returns an unknown outcome, after running the work with a probability of one half. */
        private <T> Outcome<T> lost(Callable<T> work, RandomGenerator chance) {
            if (chance.nextBoolean()) {
                var unused = Outcome.attempt(work);
            }
            return new Outcome.Unknown<>(new RpcError(
                    ErrorCode.TIMEOUT, "background work of " + identity.id + " timed out (a simulated fault)"));
        }

        @Override
        public void beforeSignal() {
            if (signalsInStep++ == signalBudget) {
                throw new Livelock("livelock: " + identity.id + " has handled " + signalBudget + " signals in a row at "
                        + Wording.time(timeline.nowNanos()) + "; look for a signal whose handler sends it again");
            }
        }

        @Override
        public boolean isNodeThread() {
            if (!thread.isCurrent()) {
                return false;
            }
            thread.checkLimit();
            if (thread.isInBackground()) {
                // The loop's own exception becomes the outcome of the work, which the service may never look at.
                failed(new IllegalStateException("background work of " + identity.id + " used the node's context, which"
                        + " a real host refuses. Return a result, and use the context in a callback of the promise"));
            }
            return !thread.isInBackground();
        }

        @Override
        public int maxMessageBytes() {
            return wireFormat == null ? Integer.MAX_VALUE : WireFormat.MAX_BYTES;
        }

        @Override
        public long nowNanos() {
            thread.checkLimit();
            time.elapse();
            return clock.nowNanos() - originNanos;
        }

        @Override
        public long wallClockNanos() {
            thread.checkLimit();
            audit.used(Resource.WALL_CLOCK);
            time.elapse();
            return SkewedClock.START_OF_RUN_NANOS + clock.nowNanos() + wallClockOffsetNanos;
        }

        @Override
        public void performLater(Runnable action) {
            after(0, () -> perform(Cause.TRIGGER, action));
        }

        @Override
        public long firstMessageId() {
            return firstMessageId;
        }

        @Override
        public RandomGenerator random() {
            thread.checkLimit();
            return random;
        }

        @Override
        public boolean knowsNode(String id) {
            return !IncomingMessage.isReservedId(id);
        }

        @Override
        public <P> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, P payload, PayloadTypes<P> sent) {
            var receiver = RemoteCalls.receiver(identity.id, incarnations - 1L, dest, inReplyTo.isPresent());
            if (receiver.isEmpty()) {
                return;
            }
            var letter =
                    new Letter(identity.id, receiver.get(), sent.of(payload).name(), msgId, inReplyTo, payload);
            var wire = wireFormat;
            var leaving = wire == null ? letter : wire.transmit(letter, payload, sent);
            findings.sending(letter, incarnations);
            time.elapse();
            var departing = time.leadNanos() == 0 ? leaving : leaving.copy();
            if (recorder != null && letters != null) {
                recorder.sending(payload);
                letters.sending(departing);
            }
            if (time.leadNanos() == 0) {
                outlet.accept(departing);
            } else {
                after(0, () -> sendLate(departing));
            }
        }

        private void sendLate(Letter letter) {
            try {
                outlet.accept(letter);
            } catch (IllegalArgumentException refused) {
                failed(refused);
            }
        }

        @Override
        public void embedded(Class<?> protocol, Object embedded) {
            if (Origin.of(embedded.getClass()) == Origin.USER) {
                var part = Optional.of(embedded);
                hooks.hosts(protocol.getSimpleName(), () -> part);
            }
        }

        @Override
        public void refused(IncomingMessage message, ErrorCode code, String reason) {
            findings.refused(message, code, reason);
        }

        @Override
        public void backgroundFailed(Throwable failure) {
            findings.backgroundFailed(failure);
        }

        @Override
        public void failed(Throwable failure) {
            fail(failure);
        }
    }
}
