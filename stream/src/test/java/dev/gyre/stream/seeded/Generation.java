package dev.gyre.stream.seeded;

import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.SnapshotSettings;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.stage.OperatorNotice;
import dev.gyre.stream.state.PageBudget;
import dev.gyre.stream.state.PageSpace;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.JobFrameCodec;
import dev.gyre.stream.worker.RescaleInstruction;
import dev.gyre.stream.worker.SnapshotKind;
import dev.gyre.stream.worker.Worker;
import dev.gyre.stream.worker.WorkerHost;
import dev.gyre.stream.worker.WorkerOutput;
import dev.gyre.stream.worker.WorkerSetup;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The workers between two kills, with a coordinator. Frames travel on FIFO channels with random delays, and each decision
 * reaches each worker at another moment. A worker that joins always has a new number.
 */
final class Generation {
    private static final int MAX_WORKERS = 3;

    /** How far wall clocks differ, which is about the length of a generation. They also start anew in each. */
    private static final long MAX_SKEW_NANOS = 200_000_000;

    private final SeededJob job;
    private final long number;
    private final StoredState stored;
    private final Random random;
    /** Encodes the frames of half of the generations, as between processes. */
    private final @Nullable JobFrameCodec codec;

    private final int portionBytes;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Consumer<Node>> decisions = new ArrayList<>();
    /** By source, the owners of the unfinished partitions. */
    private final TreeMap<String, Map<String, Integer>> owners = new TreeMap<>();

    /** The workers that have done their share of the rescale in progress, or of the start. */
    private final TreeSet<Integer> done = new TreeSet<>();

    /** The notices of the workers that have been closed. */
    final List<OperatorNotice> notices = new ArrayList<>();

    long framesSent;

    private Assignment assignment;
    private @Nullable Rescale rescale;
    private boolean isStarting = true;
    private boolean isSnapshotting;
    private int nextWorker;
    private long nowNanos;

    /** In about half of the generations, a budget that makes all state move to disk after each round. */
    private final Optional<PageBudget> budget;

    Generation(
            SeededJob job, long number, StoredState stored, Map<String, Collection<String>> partitions, Random random) {
        this.job = job;
        this.number = number;
        this.stored = stored;
        this.random = random;
        this.codec = random.nextBoolean() ? new JobFrameCodec(job.plan, job.job.types()) : null;
        this.portionBytes = random.nextBoolean() ? 1 : 1 << 16;
        var workers = new ArrayList<Integer>();
        for (int count = 1 + random.nextInt(MAX_WORKERS); count > 0; count--) {
            workers.add(nextWorker++);
        }
        this.budget = Optional.of(PageBudget.of(0, Path.of(System.getProperty("java.io.tmpdir"))))
                .filter(any -> (number + workers.size()) % 2 == 0);
        assignment = Assignment.of(1, job.plan.groups(), workers);
        partitions.forEach((source, names) -> owners.put(source, place(names, workers)));
        for (int id : workers) {
            var node = new Node(id, 0);
            nodes.add(node);
            var worker =
                    node.start(assignment, Optional.empty(), stored.restore(job.plan, job.job.types(), assignment, id));
            owners.forEach((source, places) -> {
                places.forEach((partition, owner) -> {
                    if (owner == id) {
                        worker.openPartition(source, partition);
                    }
                });
                worker.partitionsAssigned(source, true, false);
            });
        }
    }

    private Map<String, Integer> place(Collection<String> partitions, List<Integer> workers) {
        var places = new TreeMap<String, Integer>();
        partitions.forEach(name -> places.put(name, workers.get(random.nextInt(workers.size()))));
        return places;
    }

    private void decide(Consumer<Worker> decision) {
        decisions.add(node -> decision.accept(node.worker()));
    }

    /** Returns whether a snapshot or a rescale may begin. */
    boolean isCalm() {
        return !isStarting && !isSnapshotting && rescale == null;
    }

    boolean hasEnded() {
        return isCalm() && nodes.stream().allMatch(node -> node.endedVersion == assignment.version());
    }

    void snapshot() {
        long snapshot = stored.begin();
        isSnapshotting = true;
        decide(worker -> worker.snapshot(snapshot, SnapshotKind.REGULAR));
    }

    void abortSnapshot() {
        if (isSnapshotting) {
            long snapshot = stored.latest;
            isSnapshotting = false;
            decide(worker -> worker.snapshotAborted(snapshot));
        }
    }

    void rescale() {
        var workers = new ArrayList<>(assignment.workers());
        workers.removeIf(id -> random.nextInt(3) == 0);
        while (workers.isEmpty() || (workers.size() < MAX_WORKERS && random.nextBoolean())) {
            nodes.add(new Node(nextWorker, decisions.size()));
            workers.add(nextWorker++);
        }
        var begun = new Rescale(assignment, assignment.rescaled(assignment.version() + 1, workers));
        rescale = begun;
        done.clear();
        var places = new TreeMap<String, Map<String, Integer>>();
        owners.replaceAll((source, old) -> place(old.keySet(), workers));
        owners.forEach((source, own) -> places.put(source, new TreeMap<>(own)));
        var instruction = new RescaleInstruction(begun, places, stored.latest + 1);
        decisions.add(node -> node.rescale(instruction));
    }

    private void commit(Rescale finished) {
        rescale = null;
        assignment = finished.to();
        nodes.stream().filter(node -> !assignment.workers().contains(node.id)).forEach(node -> node.hasLeft = true);
        decide(worker -> {
            worker.rescaleCommitted((source, partition) -> !ownersOf(source).containsKey(partition));
            owners.keySet().forEach(source -> worker.partitionsAssigned(source, true, false));
        });
    }

    private Map<String, Integer> ownersOf(String source) {
        return owners.getOrDefault(source, Map.of());
    }

    /** Lets a random worker take some frames and decisions, and run. Returns whether anything happened. */
    boolean step() {
        nowNanos += 1_000_000;
        boolean hasActed = nodes.get(random.nextInt(nodes.size())).step();
        nodes.stream().filter(node -> node.hasLeft).forEach(Node::close);
        nodes.removeIf(node -> node.hasLeft);
        return hasActed;
    }

    Map<String, Long> stateEntries() {
        var entries = new TreeMap<String, Long>();
        nodes.forEach(node -> node.worker()
                .keyedOperators()
                .forEach(operator -> entries.merge(operator.name(), operator.stateEntries(), Long::sum)));
        return entries;
    }

    void close() {
        nodes.forEach(Node::close);
    }

    @Override
    public String toString() {
        return assignment + ", rescale " + rescale + ", snapshotting " + isSnapshotting + ", unfinished " + owners
                + nodes.stream().map(node -> "\n" + node.worker).toList();
    }

    /** A worker, with the frames on their way to it and its position among the decisions. */
    private final class Node implements WorkerOutput {
        final int id;
        final TreeMap<Integer, ArrayDeque<Frame>> inbox = new TreeMap<>();
        int knownDecisions;
        long endedVersion;
        boolean isReady;
        boolean hasLeft;

        @Nullable Worker worker;

        private Optional<PageSpace> pages = Optional.empty();

        Node(int id, int knownDecisions) {
            this.id = id;
            this.knownDecisions = knownDecisions;
        }

        Worker worker() {
            return Optional.ofNullable(worker).orElseThrow();
        }

        private String objectName(long snapshot) {
            return snapshot + "-" + number + "-" + id;
        }

        Worker start(Assignment first, Optional<RescaleInstruction> joining, RestoredState restored) {
            var settings = new SnapshotSettings(job.job.types(), this::objectName, portionBytes, true, Optional::empty);
            isReady = joining.isPresent();
            long skewNanos = random.nextLong(MAX_SKEW_NANOS);
            var host = new WorkerHost(() -> nowNanos + skewNanos, () -> () -> {});
            pages.ifPresent(PageSpace::close);
            pages = budget.map(PageBudget::open);
            var setup = new WorkerSetup(id, number, first, joining, restored, settings, SinkEnvironment.UNKNOWN, pages);
            worker = new Worker(job.plan, setup, this, host);
            return worker;
        }

        void rescale(RescaleInstruction instruction) {
            if (worker != null) {
                worker.rescale(instruction);
                return;
            }
            var joined =
                    start(instruction.rescale().to(), Optional.of(instruction), new RestoredState(job.job.types()));
            instruction.owners().forEach((source, places) -> {
                if (places.isEmpty()) {
                    joined.sourceFinished(source);
                }
            });
        }

        boolean step() {
            boolean hasActed = false;
            while (knownDecisions < decisions.size() && (isReady || worker == null) && random.nextInt(3) > 0) {
                decisions.get(knownDecisions++).accept(this);
                hasActed = true;
            }
            if (worker == null) {
                return hasActed;
            }
            for (int sender : List.copyOf(inbox.keySet())) {
                var frames = inbox.getOrDefault(sender, new ArrayDeque<>());
                while (!frames.isEmpty() && !worker.hasLeft() && random.nextInt(5) > 0) {
                    worker.receive(sender, frames.remove());
                    hasActed = true;
                }
            }
            return worker.step(nowNanos, () -> nowNanos) || hasActed;
        }

        void close() {
            if (worker != null) {
                notices.addAll(worker.notices());
                worker.close();
            }
            pages.ifPresent(PageSpace::close);
        }

        @Override
        public void send(int to, Frame frame) {
            framesSent++;
            var sent = codec == null ? frame : codec.decode(ByteBuffer.wrap(codec.encode(frame)));
            for (var node : nodes) {
                if (node.id == to) {
                    node.inbox.computeIfAbsent(id, first -> new ArrayDeque<>()).add(sent);
                }
            }
        }

        @Override
        public void ready() {
            isReady = true;
            done.add(id);
            isStarting = !done.containsAll(assignment.workers());
        }

        @Override
        public void partWritten(long snapshot, List<String> older, List<ByteBuffer> part) {
            if (isSnapshotting && snapshot == stored.latest) {
                partRepeated(snapshot, older, stored.put(objectName(snapshot), part));
            }
        }

        @Override
        public void partRepeated(long snapshot, List<String> older, SnapshotStore.Stored part) {
            if (isSnapshotting
                    && snapshot == stored.latest
                    && stored.add(part, older) == assignment.workers().size()) {
                stored.commit(assignment.groups());
                isSnapshotting = false;
                decide(each -> each.snapshotCommitted(snapshot));
            }
        }

        @Override
        public void rescaled(long version) {
            done.add(id);
            if (rescale != null && done.size() == nodes.size()) {
                commit(rescale);
            }
        }

        @Override
        public void partitionFinished(String source, String partition) {
            if (ownersOf(source).remove(partition) != null && ownersOf(source).isEmpty()) {
                decide(each -> each.sourceFinished(source));
            }
        }

        @Override
        public void ended(long version) {
            endedVersion = version;
        }
    }
}
