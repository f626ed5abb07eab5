package dev.gyre.stream.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Problem;
import dev.gyre.core.Timer;
import dev.gyre.core.explain.Inspector;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.checkpoint.DatabaseFiles;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.SnapshotOrigin;
import dev.gyre.stream.checkpoint.SnapshotParts;
import dev.gyre.stream.checkpoint.SnapshotRouter;
import dev.gyre.stream.checkpoint.SnapshotSettings;
import dev.gyre.stream.checkpoint.StateRestorer;
import dev.gyre.stream.checkpoint.StoredSnapshot;
import dev.gyre.stream.control.Announcement;
import dev.gyre.stream.control.ClusterIdentity;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Observation;
import dev.gyre.stream.control.PartitionId;
import dev.gyre.stream.control.ProgramDescription;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.control.Savepoint;
import dev.gyre.stream.errors.ResultFinding;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.monitor.WorkerMonitor;
import dev.gyre.stream.node.JobMessage.JobLastCommitOk;
import dev.gyre.stream.node.JobMessage.JobLastCommitOk.Progress;
import dev.gyre.stream.node.JobNode.Signal;
import dev.gyre.stream.stage.OperatorNotice;
import dev.gyre.stream.state.HeapWatch;
import dev.gyre.stream.state.NonInlinedCall;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.FrameTransport;
import dev.gyre.stream.transport.FrameTransport.Reach;
import dev.gyre.stream.worker.OperatorNotices;
import dev.gyre.stream.worker.RescaleInstruction;
import dev.gyre.stream.worker.SnapshotKind;
import dev.gyre.stream.worker.Worker;
import dev.gyre.stream.worker.WorkerHost;
import dev.gyre.stream.worker.WorkerSetup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The owner of a node's {@link Worker}. It turns the coordinator's decisions into calls on the worker, and the worker's
 * progress into reports.
 *
 * <p>A worker lives for at most one generation. The supervisor creates it when a generation starts, after reading the
 * snapshot, or when a rescale brings this node in. It closes the worker when the generation ends or fails, when a
 * rescale removes this node, and when the job stops. In between, and on a spare node, there is no worker.
 *
 * <p>Every call into the worker is {@linkplain #guarded guarded}: whatever user code throws ends the generation, never
 * the node. Frames of an older generation are dropped, and frames that arrive before their worker exists are buffered.
 */
final class WorkerSupervisor implements FrameTransport.Receiver, Deployment.WorkerProgress {
    /** A restore that takes longer than this is mentioned in the status. */
    private static final Duration NOTABLE_RESTORE = Duration.ofSeconds(3);

    private static final Logger log = SafeLogger.of(WorkerSupervisor.class);

    private final NodeContext<JobMessage, ?> node;
    private final JobNodeSettings settings;
    private final ControlState state;
    private final ReportSender reports;
    private final CoordinatorConnection coordinator;
    private final ProgramDescription program;
    private final OutputFolders outputFolders;
    private final Deployment deployment;
    private final ProgramCheck programCheck;
    private final long heartbeatIntervalNanos;
    private final EarlyFrames earlyFrames = new EarlyFrames();
    private final FailureEscalator failures;
    private final OperatorNotices notices;
    private final ResultGuard results;
    private final WorkerIncarnation incarnation;
    private final StepScheduler steps;
    private final PartitionDiscovery discovery;
    private final WorkerMonitor monitor;
    private final SnapshotRequester snapshotRequester;
    private final SnapshotParts parts;
    private final FrameTransport transport;
    private final HeapWatch heap;
    private final WorkerStorage storage;

    private @Nullable Worker worker;
    private @Nullable DrainingSinks draining;

    /** The snapshot of the latest suspension whose commit has ended at this node, and the failure of that commit. */
    private long drainedSnapshot;

    private Optional<String> drainFailure = Optional.empty();

    /** What the current worker has thrown. */
    private Optional<RuntimeException> thrown = Optional.empty();

    /** Whether the worker has restored its state, and has not been reported as ready yet. */
    private boolean owesReady;

    private long lastHeartbeatNanos;
    private boolean isLeaving;
    private long generation;
    private long firstGeneration = Long.MAX_VALUE; // the first in which this process had a worker
    private OptionalLong restoringSinceNanos = OptionalLong.empty();

    /** Counts generation starts, so that a restore which finishes after the next start is ignored. */
    private long startCount;
    /** The nesting depth of calls into the worker. */
    private int callDepth;

    /**
     * Creates the supervisor.
     *
     * @param node lists the nodes in the order of their worker numbers
     * @param version the label of this node's program, if it has one
     */
    WorkerSupervisor(
            NodeContext<JobMessage, Signal> node,
            JobNodeSettings settings,
            Deployment deployment,
            Optional<String> version,
            SnapshotParts parts,
            SnapshotRouter stores,
            ControlState state,
            WorkerMonitor monitor,
            CoordinatorConnection coordinator) {
        this.node = node;
        this.settings = settings;
        this.deployment = deployment;
        this.coordinator = coordinator;
        this.state = state;

        this.heartbeatIntervalNanos = settings.control().heartbeatTimeout().toNanos() / 4;
        this.reports = new ReportSender(this::id, this::report);
        this.results = new ResultGuard(
                node.nodeId(), settings.plan().resultPolicy(), coordinator::submit, this::findingsRecorded);
        this.failures =
                new FailureEscalator(node.nodeId(), Inspector.of(node), settings, deployment, state, reports, monitor);
        this.notices = new OperatorNotices(node.nodeId(), id(), settings.watcher()::shareNotices);
        this.program = ProgramFacts.of(settings.plan(), settings.stores().storeLocation(), version);
        this.incarnation = new WorkerIncarnation(state, this::id, program);

        this.heap = new HeapWatch(settings.types(), settings.plan().disk().isPresent());
        this.storage = new WorkerStorage(
                settings,
                (lease, cache, id) -> new DatabaseFiles(lease, cache, id, stores, parts.damaged(), node::background));
        Inspector.of(node).releaseAfterRun(storage::release);
        this.steps = new StepScheduler(node::nowNanos, delay -> node.timers().after(delay, new Signal.Turn()));
        Supplier<Timer> transportTimer = () -> node.timers().after(Duration.ZERO, new Signal.Carry());
        this.transport = settings.transportMode()
                .open(new FrameTransport.Context(node, new FrameSender(node), transportTimer, this));
        this.discovery =
                new PartitionDiscovery(settings.plan(), state, node.nodeId(), deployment, coordinator::observe);
        this.monitor = monitor;
        this.snapshotRequester = new SnapshotRequester(settings.control(), state, coordinator::observe);
        this.outputFolders = new OutputFolders(settings.plan(), program, state, deployment);
        this.parts = parts;
        this.programCheck = new ProgramCheck(
                settings.plan(),
                state,
                last -> StoredSnapshot.open(parts.storeToRestoreFrom(state, node), last),
                stores::tryLocation,
                coordinator::announce);
    }

    private void report(Report report) {
        boolean allowsCommit = report instanceof Report.SnapshotTaken
                || report instanceof Report.RescaleDone
                || report instanceof Report.Shown;
        if (!allowsCommit || !results.holdsReports()) {
            coordinator.report(report);
        }
    }

    private void findingsRecorded() {
        reports.repeat();
        scheduleStep();
    }

    private void examineResults() {
        var current = worker;
        if (current != null) {
            results.examineOperators(OperatorNotice.resultFindings(current.notices()));
            results.examineSources(current.stages().resultFindingsOfSources(deployment.asksSources()));
        }
    }

    /** Returns the findings about results that this node knows, and the job's log does not have yet. */
    List<Problem> unrecordedFindings() {
        if (worker != null) {
            results.examineOperators(OperatorNotice.resultFindings(worker.notices()));
        }
        return results.unrecorded().stream().map(ResultFinding::problem).toList();
    }

    /** Returns the findings that belong into a snapshot of the worker's present state. */
    private List<ResultFinding> findingsToStore() {
        examineResults();
        var findings = new ArrayList<ResultFinding>();
        state.forEachUnacknowledged((operator, problem) -> findings.add(new ResultFinding(operator, problem)));
        findings.addAll(results.unrecorded());
        return findings;
    }

    /** Records a finding about the job's results that does not come from a worker. */
    void record(ResultFinding finding) {
        results.add(finding);
    }

    FrameTransport transport() {
        return transport;
    }

    @Override
    public boolean hasBegun() {
        return incarnation.hasBegun();
    }

    /**
     * Begins the worker's first incarnation. Called once, when all entries from before the node's start are applied.
     */
    void begin() {
        incarnation.begin(node.nowNanos());
        outputFolders.mark(incarnation.number());
        settings.watcher().began(state.phase());
        sendHeartbeat();
    }

    private void sendHeartbeat() {
        lastHeartbeatNanos = node.nowNanos();
        if (incarnation.isRegistered()) {
            reports.sendOnce(new Report.Alive(id(), incarnation.number(), linkView()));
            announceDifferences();
        } else if (!isLeaving) {
            coordinator.observe(new Observation.Joining(incarnation.number(), program));
        }
    }

    /** Returns what the coordinator needs to find cut links, if there is anything. */
    private Optional<Report.LinkView> linkView() {
        var view = new Report.LinkView(new ArrayList<>(), new ArrayList<>());
        for (int other = 0; other < node.nodeIds().size(); other++) {
            var reach = transport.reach(other);
            // Of two live workers, the one that hears nothing reports a cut in one direction. A lost one cannot.
            if (reach == Reach.SILENT || (reach == Reach.HEARD && !state.isAlive(other))) {
                view.unreachable().add(other);
            } else if (reach == Reach.UP && !state.isAlive(other)) {
                view.reachableLost().add(other);
            }
        }
        return view.equals(Report.LinkView.NONE) ? Optional.empty() : Optional.of(view);
    }

    /** Makes it known if this node has another number of workers in its settings, another program, or fewer sources. */
    private void announceDifferences() {
        if (worker != null && discovery.isLister()) {
            state.listedSources().stream()
                    .filter(source -> !discovery.has(source))
                    .forEach(source -> coordinator.announce(
                            new Announcement.LacksSource(incarnation.number(), generation, source)));
        }
        int workers = settings.control().workersToBegin();
        state.configuredWorkers().ifPresent(configured -> {
            if (configured != workers) {
                coordinator.announce(new Announcement.Configured(incarnation.number(), workers));
            }
            programCheck.runIfNeeded(id(), incarnation.number(), node.nowNanos());
        });
    }

    /** Keeps the worker from registering again, because its node is shutting down. */
    void leave() {
        isLeaving = true;
    }

    @Override
    public boolean isLeaving() {
        return isLeaving;
    }

    @Override
    public boolean hasUnsavedStart() {
        return worker != null && worker.hasUnsavedStart();
    }

    @Override
    public boolean isRegistered() {
        return incarnation.isRegistered();
    }

    @Override
    public int id() {
        return deployment.workerId();
    }

    /** Schedules a step of the worker, if there is one. */
    void scheduleStep() {
        if (worker != null) {
            steps.scheduleNow();
        }
    }

    /** Runs one step of the worker, and schedules the next. */
    void stepWorker() {
        steps.began();
        pollDrainingSinks();
        var current = worker;
        if (current == null || current.restored().awaitsStore()) {
            return;
        }
        if (results.isStopping()) {
            results.pollStop().ifPresent(failure -> failed(generation, failure));
            return;
        }
        guarded(() -> {
            long now = node.nowNanos();
            monitor.stepBegins();
            if (settings.watcher().awaitsCatchUp()) {
                current.catchUp();
            }
            boolean isBusy = NonInlinedCall.get(() -> current.step(now, node::nowNanos));
            monitor.stepEnded(isBusy);
            heap.check(current::keyedOperators);
            if (discovery.wakeAt() <= now) {
                discovery.listDueSources(current, reports, now);
            }
            boolean hasListed = discovery.serveRounds(current, reports, now);
            if (monitor.isDue(now)) {
                measure();
            }
            snapshotRequester.update(generation, current);
            if (isBusy || hasListed) {
                scheduleStep();
            } else {
                steps.scheduleAt(Math.min(current.wakeAt(now), Math.min(discovery.wakeAt(), discovery.roundsWakeAt())));
            }
            settings.watcher().stepped(generation, id(), current.restored().isUnverified(), isBusy);
        });
    }

    /** Runs a call into the worker. Anything that it throws, even a broken invariant, fails the generation only. */
    private void guarded(Runnable action) {
        callDepth++;
        try {
            action.run();
        } catch (RuntimeException failure) {
            failed(generation, failure);
        } catch (Exception | Error failure) {
            // This includes assertion errors, OutOfMemoryError and checked exceptions thrown by Kotlin code.
            failed(generation, new IllegalStateException(failure));
        } finally {
            callDepth--;
        }
        closeIfFailed();
    }

    /**
     * Closes a failed worker, but not while it is on the stack. Its output is {@linkplain FencedWorkerOutput
     * fenced} until then.
     */
    private void closeIfFailed() {
        if (reports.hasFailed() && callDepth == 0) {
            closeWorker();
        }
    }

    @Override
    public void failed(long ofGeneration, RuntimeException failure) {
        if (ofGeneration == generation && !reports.hasFailed()) {
            thrown = Optional.of(failure);
            failures.thrown(
                    worker == null
                            ? failure
                            : heap.explain(worker.restored().explain(failure), worker.keyedOperators()));
            closeIfFailed();
        }
    }

    @Override
    public void lost(long ofGeneration, String reason) {
        if (ofGeneration == generation && worker != null && !reports.hasFailed()) {
            failures.lost(reason);
            closeIfFailed();
        }
    }

    /** Returns the notices of the operators, and of a restore that takes long, for the job's status. */
    List<Problem> notices() {
        updateNotices();
        var findings = new ArrayList<>(notices.findings());
        if (worker != null) {
            findings.addAll(discovery.notices());
            findings.addAll(worker.progress(node.nodeId()));
        }
        programCheck
                .obstacle()
                .filter(why -> state.isAlive(id()))
                .ifPresent(why -> findings.add(JobProblem.SNAPSHOT_LOCATION_UNUSABLE.problem(
                        "node " + node.nodeId() + " gets no work until it can use its location of snapshots: " + why)));
        restoringSinceNanos.ifPresent(since -> {
            var elapsed = Duration.ofNanos(node.nowNanos() - since);
            if (elapsed.compareTo(NOTABLE_RESTORE) >= 0 && !reports.hasFailed()) {
                findings.add(JobProblem.RESTORE_SLOW.problem("node " + node.nodeId()
                        + " has been restoring its state from a snapshot for "
                        + elapsed.toSeconds() + " s, and processes no records until it is done"
                        + " ("
                        + storage.files().map(files -> files.progress() + ", ").orElse("")
                        + (worker == null ? 0 : worker.restored().loadedBytes() >> 20) + " MiB loaded)"));
            }
        });
        return findings;
    }

    private void updateNotices() {
        if (worker != null) {
            notices.update(worker.notices());
        } else if (draining != null) {
            notices.update(draining.notices(node.nowNanos()));
        }
    }

    /** Refreshes the notices, and sends a heartbeat, lists partitions and asks for a snapshot if those are due. */
    void tick() {
        updateNotices();
        results.record();
        if (hasBegun() && node.nowNanos() - lastHeartbeatNanos >= heartbeatIntervalNanos) {
            sendHeartbeat();
        }
        listPartitions();
        var current = worker;
        if (current != null) {
            guarded(() -> snapshotRequester.repeat(generation, current));
        }
        if (monitor.isDue(node.nowNanos())) {
            measure();
        }
    }

    private void measure() {
        if (worker != null) {
            guarded(() -> {
                monitor.sample(deployment.asksSources());
                examineResults();
            });
            updateNotices(); // at the end of the input too, so that the status of a completed job is final
        }
    }

    /** Lists nothing without a worker: a program that the snapshot refuses must not change the job's partitions. */
    private void listPartitions() {
        var current = worker;
        if (current != null) {
            guarded(() -> {
                discovery.listDueSources(current, reports, node.nowNanos());
                if (discovery.serveRounds(current, reports, node.nowNanos())
                        || discovery.roundsWakeAt() < Long.MAX_VALUE) {
                    scheduleStep();
                }
            });
        }
    }

    /** Repeats the heartbeat, the retained reports and the partition listing. */
    void repeat() {
        if (hasBegun()) {
            sendHeartbeat();
            reports.repeat();
            listPartitions();
            if (worker != null && !reports.hasFailed()) {
                discovery.repeat(node.nowNanos());
            }
        }
    }

    @Override
    public void receive(int from, Frame frame) {
        var current = worker;
        if (frame.generation() < generation) {
            return; // its generation is over
        }
        if (frame.generation() == generation && reports.hasFailed()) {
            return; // its generation has failed here
        }
        if (current == null || frame.generation() > generation || current.hasLeft()) {
            earlyFrames.add(from, frame);
            return;
        }
        guarded(() -> current.receive(from, storage.incoming(frame, current)));
        scheduleStep();
    }

    /** Closes the worker, if there is one, and discards its state. */
    void closeWorker() {
        closeWorker(current -> {
            var lastNotices = current.notices();
            current.close();
            if (state.phase() != JobPhase.COMPLETE) {
                notices.keepCounts();
            }
            // A sink may fail between the commit of a suspension's snapshot and the decision that stops the worker.
            if (state.phase() == JobPhase.SUSPENDED && thrown.isPresent()) {
                lastCommitEnded(thrown);
                notices.update(DrainingSinks.noticesAfter(thrown.get(), lastNotices));
            }
        });
    }

    private void closeWorker(Consumer<Worker> close) {
        restoringSinceNanos = OptionalLong.empty();
        updateNotices();
        var current = worker;
        worker = null;
        try {
            if (current != null) {
                monitor.end(state.phase() == JobPhase.COMPLETE);
                close.accept(current);
            }
        } finally {
            storage.close();
        }
    }

    /** Fails the generation after a Raft snapshot was installed, because the worker may have missed decisions. */
    void controlStateRestored() {
        if (state.generation() != generation) {
            forgetStop();
        }
        if (hasBegun() && (state.workers().contains(id()) || state.takesPart(id()))) {
            enterGeneration(state.generation());
            failures.lost("this node installed a Raft snapshot, and may have missed decisions");
            closeIfFailed();
        } else {
            closeWorker(); // it may have missed the end of its rescale
        }
        updateIncarnation();
    }

    /** Carries out a decision of the coordinator. */
    void apply(Decision decision) {
        discovery.count(decision);
        switch (decision) {
            case Decision.GenerationStarted started -> start(started);
            case Decision.GenerationBroken broken -> closeWorker();
            case Decision.SnapshotBegun(var ofGeneration, var operation) ->
                withWorker(ofGeneration, current -> current.snapshot(operation.snapshot(), SnapshotKind.of(operation)));
            case Decision.SnapshotCommitted(var snapshot) -> committed(snapshot);
            case Decision.SnapshotAborted(var ofGeneration, var snapshot, var reason) ->
                withWorker(ofGeneration, current -> {
                    current.snapshotAborted(snapshot);
                    storage.files().ifPresent(files -> files.aborted(snapshot));
                });
            case Decision.SnapshotRetired retired -> {}
            case Decision.RescaleBegun begun -> rescale(begun.generation(), RescaleInstruction.of(begun));
            case Decision.RescaleCommitted committed -> rescaled(committed);
            case Decision.RescaleAborted aborted -> closeWorker();
            case Decision.PartitionsAssigned(var owners) ->
                withWorker(generation, current -> {
                    discovery.open(current, owners);
                    reportIfReady();
                });
            case Decision.PartitionsRemoved(var partitions) -> partitions.forEach(this::removed);
            case Decision.SourceFinished(var source) ->
                withWorker(generation, current -> current.sourceFinished(source));
            case Decision.Suspended suspended -> stop(false);
            case Decision.Completed completed -> stop(true);
            case Decision.WorkerGone gone -> updateIncarnation();
            case Decision.WorkerRegistered registered -> {
                transport.reconnect();
                updateIncarnation();
            }
            case Decision.SourceClosed closed -> {}
            case Decision.Resumed resumed
            when hasBegun() -> {
                outputFolders.mark(incarnation.number());
                settings.watcher().resumed();
            }
            case Decision.Resumed resumed -> {}
            case Decision.Refused(var reason) -> log.debug("{}: no action: {}", node.nodeId(), reason);
        }
    }

    private void rescaled(Decision.RescaleCommitted committed) {
        var workers = committed.assignment().workers();
        transport.setParticipants(committed.assignment().version(), workers);
        withWorker(committed.generation(), current -> {
            current.rescaleCommitted((source, partition) -> state.isFinished(new PartitionId(source, partition)));
            discovery
                    .rescaleCommitted(current, committed.partitions())
                    .forEach(id -> reports.remove("partition " + id));
            if (!workers.contains(id())) {
                closeWorker();
                storage.dropKeptFiles();
            }
        });
    }

    private void restored() {
        restoringSinceNanos = OptionalLong.empty();
        storage.endRestore();
        owesReady = true;
        reportIfReady();
    }

    /** Reports the worker as ready, which allows snapshots and rescales, unless those would lose saved positions. */
    private void reportIfReady() {
        if (owesReady && worker != null && !discovery.awaitsFirstListing(worker)) {
            owesReady = false;
            reports.add("ready", new Report.Ready(generation));
        }
    }

    private void removed(PartitionId partition) {
        reports.remove("partition " + partition);
        discovery.removed(partition);
        if (!state.isFinished(partition)) {
            withWorker(generation, current -> discovery.forget(current, partition));
        }
    }

    private void pollDrainingSinks() {
        if (draining == null) {
            return;
        }
        if (draining.poll()) {
            draining.failure().ifPresent(settings.watcher()::failed);
            lastCommitEnded(draining.failure());
            closeDrainingSinks();
        } else {
            steps.scheduleAt(node.nowNanos() + DrainingSinks.POLL_NANOS);
        }
    }

    private void lastCommitEnded(Optional<RuntimeException> failure) {
        drainedSnapshot = lastSnapshot();
        drainFailure = failure.map(cause ->
                        PermanentFailure.in(cause).map(Throwable::getMessage).orElseGet(cause::toString))
                .map(ReportSender::shortened);
        if (failure.isEmpty() && state.phase() == JobPhase.SUSPENDED) {
            receipt(drainedSnapshot).ifPresent(CommitReceipt::store);
        }
    }

    private Optional<CommitReceipt> receipt(long snapshot) {
        return state.cluster()
                .filter(cluster -> settings.isDurable())
                .map(cluster -> new CommitReceipt(node.storage(), cluster.id(), snapshot));
    }

    private long lastSnapshot() {
        return state.lastCommitted().map(CommittedSnapshot::snapshot).orElse(0L);
    }

    /** Returns how far this node's sinks are with the output of a snapshot that has suspended the job. */
    JobLastCommitOk lastCommit(long snapshot) {
        if (drainedSnapshot == snapshot) {
            return new JobLastCommitOk(Progress.ENDED, drainFailure);
        }
        if (receipt(snapshot).filter(CommitReceipt::exists).isPresent()) {
            return JobLastCommitOk.of(Progress.ENDED);
        }
        // A node that has just restarted finds its receipt only when it has caught up with the log.
        boolean isPending = draining != null || lastSnapshot() < snapshot;
        return JobLastCommitOk.of(isPending ? Progress.PENDING : Progress.UNKNOWN);
    }

    /** Ends what a suspended or completed job has left at this node, which may get no worker in the next generation. */
    private void forgetStop() {
        closeDrainingSinks();
        notices.keepCounts();
        monitor.dropWarnings();
    }

    private void closeDrainingSinks() {
        var sinks = draining;
        if (sinks != null) {
            draining = null;
            sinks.close();
            notices.update(sinks.notices(node.nowNanos()));
        }
    }

    /** Closes the worker, and the sinks that a suspension has left committing. */
    void close() {
        closeWorker();
        storage.dropKeptFiles();
        closeDrainingSinks();
    }

    private void stop(boolean isComplete) {
        if (isComplete) {
            measure(); // for the warnings of the last partitions
            closeWorker();
            notices.runCompleted();
            storage.dropKeptFiles();
        } else {
            closeWorker(current -> {
                var lastNotices = current.notices();
                draining = new DrainingSinks(current.closeExceptSinks(), lastNotices, node.nowNanos());
            });
            pollDrainingSinks();
        }
        results.jobStopped();
        if (hasBegun()) {
            settings.watcher().stopped(isComplete);
        }
    }

    /**
     * Follows a change of the registered workers. If this incarnation was declared lost or superseded, begins the next.
     */
    private void updateIncarnation() {
        if (incarnation.renew()) {
            closeWorker();
            outputFolders.mark(incarnation.number());
            sendHeartbeat();
        } else if (incarnation.isFirstRegistration()) {
            settings.watcher().registered();
        }
        if (incarnation.isRegistered()) {
            transport.setIncarnation(incarnation.number());
        }
    }

    private void withWorker(long ofGeneration, Consumer<Worker> action) {
        var current = worker;
        if (current != null && ofGeneration == generation) {
            guarded(() -> action.accept(current));
            scheduleStep();
        }
    }

    private void enterGeneration(long next) {
        generation = next;
        reports.enterGeneration(next);
    }

    private void start(Decision.GenerationStarted started) {
        closeWorker();
        forgetStop();
        enterGeneration(started.generation());
        earlyFrames.dropBefore(generation);
        beginTransport(generation);
        transport.setParticipants(
                started.assignment().version(), started.assignment().workers());
        startCount++;
        if (hasBegun()) {
            outputFolders.mark(incarnation.number());
        }
        if (!includesThisWorker(started.assignment().workers())) {
            storage.dropKeptFiles();
            return;
        }
        firstGeneration = Math.min(firstGeneration, generation);
        var refusal = otherKeyGroups();
        if (refusal.isPresent()) {
            failures.thrown(refusal.get());
            return;
        }
        guarded(() -> storage.open(generation, id()));
        if (reports.hasFailed()) {
            return;
        }
        long thisStart = startCount;
        var finished = state.finishedPartitions();
        if (started.snapshot().isEmpty()) {
            begin(started, new RestoredState(settings.types()), finished);
        } else {
            restoringSinceNanos = OptionalLong.of(node.nowNanos());
            var ownFiles = storage.files();
            BooleanSupplier isCurrent =
                    () -> startCount == thisStart && storage.files().equals(ownFiles);
            Consumer<RestoredState> begin = restored -> {
                if (isCurrent.getAsBoolean()) {
                    begin(started, restored, finished);
                }
            };
            var origin = SnapshotOrigin.of(started.snapshot().get(), state, firstGeneration);
            var store = parts.storeToRestoreFrom(state, node);
            var restorer = new StateRestorer(settings.plan(), settings.types(), store, id(), started, origin);
            storage.files().ifPresent(files -> {
                if (storage.trustsFiles()) {
                    restorer.restoreInto(files);
                }
            });
            restorer.readGroupsOnDemand(
                    this::scheduleStep,
                    storage.files().isPresent()
                            ? 0
                            : settings.plan().pageBudget().limitBytes() / 4);
            restorer.run(begin, failure -> {
                if (isCurrent.getAsBoolean()) {
                    failures.thrown(failure);
                }
            });
        }
    }

    /** Compares the number of key groups with that of a stored snapshot that has no manifest. */
    private Optional<PermanentFailure> otherKeyGroups() {
        return state.snapshotGroups()
                .filter(stored ->
                        stored != program.groups() && state.snapshotProgram().isEmpty())
                .map(stored -> new PermanentFailure(
                        "key groups",
                        "cannot be changed: the snapshot has " + stored + ", but this program has " + program.groups()
                                + ". Pass " + stored + " to Job.named"));
    }

    /** Points the transport at a generation, and at the incarnations that are registered at this point of the log. */
    private void beginTransport(long ofGeneration) {
        if (incarnation.isRegistered()) {
            transport.setIncarnation(incarnation.number());
        }
        transport.beginGeneration(ofGeneration, state::incarnation);
    }

    /** Returns whether {@code workers} includes this worker in its current incarnation. */
    private boolean includesThisWorker(List<Integer> workers) {
        return workers.contains(id()) && incarnation.isRegistered();
    }

    private void begin(Decision.GenerationStarted started, RestoredState restored, List<PartitionId> finished) {
        if (state.lastCommitted().isEmpty()) { // otherwise the log has them, and knows which are acknowledged
            results.adopt(restored.findings());
        }
        guarded(() -> {
            var current = create(started.assignment(), Optional.empty(), restored);
            // Use the current assignment of partitions: more may have been assigned while the state was being read.
            discovery.begin(current, finished);
            state.finishedSources().stream().filter(discovery::has).forEach(current::sourceFinished);
            deliverEarlyFrames();
            listPartitions();
        });
    }

    private void deliverEarlyFrames() {
        earlyFrames.drainTo(this);
        scheduleStep();
    }

    private void rescale(long ofGeneration, RescaleInstruction joining) {
        var rescale = joining.rescale();
        reports.remove("ended"); // a worker that receives more partitions has to end again
        beginTransport(ofGeneration);
        // A node that has skipped decisions learns from the first call who is joining.
        transport.setParticipants(rescale.from().version(), rescale.from().workers());
        transport.setParticipants(
                rescale.to().version(), state.operation().orElseThrow().participants());
        if (worker != null) {
            withWorker(ofGeneration, current -> current.rescale(joining));
        } else if (ofGeneration == state.generation()
                && includesThisWorker(rescale.to().workers())
                && !rescale.from().workers().contains(id())) {
            enterGeneration(ofGeneration);
            firstGeneration = Math.min(firstGeneration, ofGeneration);
            guarded(() -> {
                storage.open(generation, id());
                var current = create(rescale.to(), Optional.of(joining), new RestoredState(settings.types()));
                readStoredTypes(current);
                discovery.open(current, List.of());
                state.finishedSources().stream().filter(discovery::has).forEach(current::sourceFinished);
                earlyFrames.dropCredit();
                deliverEarlyFrames();
            });
        }
    }

    /** Has a joining worker check the state that it is handed, as if it had restored it from the last snapshot. */
    @SuppressWarnings("ReferenceEquality") // a worker may have been replaced while the types were read
    private void readStoredTypes(Worker joiner) {
        var last = state.lastCommitted().or(() -> state.savepoint().map(Savepoint::snapshot));
        var operators = joiner.keyedOperators();
        if (last.isEmpty() || operators.isEmpty()) {
            return;
        }
        var restored = joiner.restored();
        if (last.get().generation() < firstGeneration) {
            restored.markFromEarlierRun();
        }
        Consumer<Runnable> ifCurrent = action -> {
            if (worker == joiner) {
                withWorker(generation, current -> action.run());
            }
        };
        restored.readTypes(
                parts.storeToRestoreFrom(state, node),
                last.get(),
                operators,
                () -> ifCurrent.accept(() -> restored.expectHandedOver(operators)),
                failure -> ifCurrent.accept(() -> {
                    throw failure;
                }));
    }

    private Worker create(Assignment assignment, Optional<RescaleInstruction> joining, RestoredState restored) {
        outputFolders.requireShared(assignment.workers());
        discovery.reset(assignment.workers());
        owesReady = false;
        boolean arePeriodic = settings.control().snapshotInterval().isPresent();
        var manifest = settings.plan().manifest().inCluster(cluster().id());
        var snapshots = new SnapshotSettings(
                settings.types(),
                this::objectName,
                settings.portionBytes(),
                arePeriodic,
                () -> Optional.of(manifest.withFindings(findingsToStore())));
        var sinks = SinkEnvironment.UNKNOWN
                .withClusterId(cluster().id())
                .withFence(new SinkEnvironment.Fence(
                        state.origin()
                                .flatMap(Savepoint::founder)
                                .orElse(cluster().id()),
                        generation))
                .withFresh(joining.isEmpty()
                        && state.lastCommitted().isEmpty()
                        && state.savepoint().isEmpty())
                .withSavepoint(joining.isEmpty() && (state.savepoint().isPresent() || state.isRewound()))
                .withClock(node::nowNanos)
                .withResultListener(results::reportedBySink);
        var setup = new WorkerSetup(id(), generation, assignment, joining, restored, snapshots, sinks, storage.pages());
        var output = new FencedWorkerOutput(
                generation,
                transport,
                reports,
                parts,
                this::objectName,
                this::restored,
                settings.watcher()::caughtUp,
                this::examineResults,
                this::scheduleStep,
                discovery::isMissing,
                storage::outgoing,
                storage.files());
        var host = new WorkerHost(node::wallClockNanos, () -> node.crossThreadTrigger(this::scheduleStep));
        worker = new Worker(storage.plan(), setup, output, host);
        thrown = Optional.empty();
        monitor.begin(worker.stages());
        results.workerCreated(OperatorNotice.resultFindings(worker.notices()));
        return worker;
    }

    private String objectName(long snapshot) {
        var name = cluster().objectName(snapshot, id(), generation, incarnation.number());
        return settings.plan().disk().isPresent() ? ClusterIdentity.withFiles(name) : name;
    }

    /** Returns the identity of the cluster, which is committed before any worker is registered with its program. */
    private ClusterIdentity cluster() {
        return state.cluster().orElseThrow();
    }

    private void committed(CommittedSnapshot snapshot) {
        reports.remove("taken " + snapshot.snapshot());
        failures.snapshotCommitted();
        if (snapshot.generation() == generation) {
            storage.files().ifPresent(files -> files.committed(snapshot.snapshot()));
        }
        withWorker(snapshot.generation(), current -> current.snapshotCommitted(snapshot.snapshot()));
        if (hasBegun()) {
            settings.watcher().snapshotCommitted(snapshot.snapshot());
        }
    }
}
