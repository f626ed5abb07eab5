package dev.gyre.stream.worker;

import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.SnapshotSettings;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.JobFrameCodec;
import java.nio.ByteBuffer;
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
import java.util.function.UnaryOperator;

/**
 * The workers of one generation, connected by FIFO channels with arbitrary delays. Each decision reaches each worker at
 * a different moment. A seed determines everything.
 */
final class Cluster {
    /** The exclusive upper bound of worker numbers. */
    static final int NODES = 8;

    /** A slow worker or channel runs in only one of this many turns. */
    private static final int SLOWNESS = 30;

    /** Settings that write one group at a time, so that groups change before they are written. */
    private final SnapshotSettings snapshots;

    private final Random random;
    private final Plan plan;
    private final UnaryOperator<Frame> wire;
    private final TreeMap<Integer, Node> nodes = new TreeMap<>();
    private final TreeMap<String, Map<String, Integer>> owners = new TreeMap<>();
    /** The reader of each partition since the last committed rescale. */
    private final TreeMap<String, Map<String, Integer>> readers = new TreeMap<>();

    private final TreeSet<String> unfinished = new TreeSet<>();
    private final TreeSet<Integer> rescaled = new TreeSet<>();
    private final List<Decision> log = new ArrayList<>();
    private final TreeSet<Integer> ended = new TreeSet<>();
    private Assignment assignment;
    private Rescale rescale;
    /** The slow worker. With a slow channel, it produces orders of events that would otherwise be very rare. */
    private int slowNode;

    private int slowSender;
    private int slowReceiver;
    private long now;
    /** The worker that is currently running. */
    private int running;

    /** A decision, as it is delivered to each node. */
    private interface Decision {
        void tell(Node node);
    }

    /** A worker, with the frames in transit to it and its position in the log. */
    private final class Node implements WorkerOutput {
        final int id;
        final TreeMap<Integer, ArrayDeque<Frame>> from = new TreeMap<>();
        int known;
        Worker worker;

        Node(int id) {
            this.id = id;
        }

        @Override
        public void send(int to, Frame frame) {
            nodes.get(to).from.computeIfAbsent(id, absent -> new ArrayDeque<>()).add(wire.apply(frame));
        }

        @Override
        public void rescaled(long version) {
            if (rescale == null || rescale.version() != version) {
                throw new AssertionError(
                        "worker " + id + " is done with version " + version + ", which is not under way");
            }
            rescaled.add(id);
            var all = new TreeSet<>(rescale.from().workers());
            all.addAll(rescale.to().workers());
            if (rescaled.equals(all)) {
                commit();
            }
        }

        @Override
        public void partitionFinished(String source, String partition) {
            unfinished.remove(source + "/" + partition);
            owners.get(source).remove(partition);
            if (owners.get(source).isEmpty()) {
                log.add(node -> node.ifHere(worker -> worker.sourceFinished(source)));
            }
        }

        @Override
        public void ended(long version) {
            ended.add(id);
        }

        @Override
        public void partRepeated(long snapshot, List<String> older, SnapshotStore.Stored part) {}

        @Override
        public void partWritten(long snapshot, List<String> older, List<ByteBuffer> part) {}

        void ifHere(Consumer<Worker> action) {
            if (worker != null) {
                action.accept(worker);
            }
        }

        boolean step() {
            running = id;
            var senders = from.keySet().stream()
                    .filter(sender -> canTake(from.get(sender)) && !isSlow(sender))
                    .toList();
            int choice = random.nextInt(senders.size() + 2);
            if (choice < senders.size()) {
                int sender = senders.get(choice);
                worker.receive(sender, from.get(sender).poll());
                return true;
            }
            if (choice == senders.size() && known < log.size()) {
                log.get(known++).tell(this);
                return true;
            }
            return worker != null && worker.step(now, () -> now);
        }

        private boolean isSlow(int sender) {
            return id != slowNode && id == slowReceiver && sender == slowSender && random.nextInt(SLOWNESS) > 0;
        }

        private boolean canTake(ArrayDeque<Frame> frames) {
            boolean isHere = worker != null && !worker.hasLeft();
            while (!isHere && frames.peek() instanceof Frame.Credit) {
                frames.poll(); // for a life that is over; all else is for the next one
            }
            return isHere && !frames.isEmpty();
        }
    }

    /** The decision that begins a rescale. */
    private record Begin(Plan plan, SnapshotSettings snapshots, RescaleInstruction begun, List<String> ends)
            implements Decision {
        @Override
        public void tell(Node node) {
            if (node.worker != null) {
                node.worker.rescale(begun);
            } else if (begun.rescale().to().workers().contains(node.id)) {
                node.worker = new Worker(
                        plan,
                        new WorkerSetup(
                                node.id,
                                1,
                                begun.rescale().to(),
                                Optional.of(begun),
                                new RestoredState(Types.builtIn()),
                                snapshots,
                                SinkEnvironment.UNKNOWN,
                                Optional.empty()),
                        node,
                        new WorkerHost(() -> 0, () -> () -> {}));
                ends.forEach(node.worker::sourceFinished);
            }
        }
    }

    /**
     * Starts a generation.
     *
     * @param types the types of the job's state
     * @param wire a transformation that is applied to each frame in transit
     */
    Cluster(
            Plan plan,
            Types types,
            Collection<Integer> workers,
            Map<String, List<String>> partitions,
            Random random,
            UnaryOperator<Frame> wire) {
        this.plan = plan;
        this.snapshots = new SnapshotSettings(types, id -> "snapshot-" + id, 1, true, Optional::empty);
        this.wire = wire;
        this.random = random;
        this.assignment = Assignment.of(1, plan.groups(), workers);
        partitions.forEach((source, names) -> {
            owners.put(source, place(names, assignment));
            names.forEach(name -> unfinished.add(source + "/" + name));
        });
        owners.forEach((source, places) -> readers.put(source, new TreeMap<>(places)));
        slowDown();
        for (int id = 0; id < NODES; id++) {
            nodes.put(id, new Node(id));
        }
        workers.forEach(id -> {
            var node = nodes.get(id);
            node.worker = new Worker(
                    plan,
                    new WorkerSetup(
                            id,
                            1,
                            assignment,
                            Optional.empty(),
                            new RestoredState(Types.builtIn()),
                            snapshots,
                            SinkEnvironment.UNKNOWN,
                            Optional.empty()),
                    node,
                    new WorkerHost(() -> 0, () -> () -> {}));
            owners.forEach((source, places) -> places.forEach((name, owner) -> {
                if (owner.equals(id)) {
                    node.worker.openPartition(source, name);
                }
            }));
        });
    }

    private static Map<String, Integer> place(Collection<String> names, Assignment assignment) {
        var places = new TreeMap<String, Integer>();
        int next = 0;
        for (var name : names) {
            places.put(
                    name, assignment.workers().get(next++ % assignment.workers().size()));
        }
        return places;
    }

    /** Returns a function that encodes and decodes a frame. */
    static UnaryOperator<Frame> asBytes(JobFrameCodec codec) {
        return frame -> codec.decode(ByteBuffer.wrap(codec.encode(frame)));
    }

    boolean isRescaling() {
        return rescale != null;
    }

    Assignment assignment() {
        return assignment;
    }

    /** Returns whether the running worker is the committed reader of a partition, and so may continue reading it. */
    boolean mayReadOn(String source, String partition) {
        return Integer.valueOf(running).equals(readers.get(source).get(partition));
    }

    private void slowDown() {
        slowNode = random.nextInt(2 * NODES);
        slowSender = random.nextInt(NODES);
        slowReceiver =
                assignment.workers().get(random.nextInt(assignment.workers().size()));
    }

    /** Decides a rescale. */
    void rescale(Collection<Integer> workers) {
        slowDown();
        rescale = new Rescale(assignment, assignment.rescaled(assignment.version() + 1, workers));
        rescaled.clear();
        owners.replaceAll((source, places) -> place(places.keySet(), rescale.to()));
        var places = new TreeMap<String, Map<String, Integer>>();
        owners.forEach((source, own) -> places.put(source, new TreeMap<>(own)));
        var ends = new ArrayList<String>();
        owners.forEach((source, own) -> {
            if (own.isEmpty()) {
                ends.add(source);
            }
        });
        log.add(new Begin(plan, snapshots, new RescaleInstruction(rescale, places, 1), ends));
    }

    private void commit() {
        var done = rescale;
        rescale = null;
        assignment = done.to();
        owners.forEach((source, places) -> readers.put(source, new TreeMap<>(places)));
        log.add(node -> node.ifHere(worker -> {
            worker.rescaleCommitted((source, partition) -> !unfinished.contains(source + "/" + partition));
            if (!done.to().workers().contains(node.id)) {
                worker.close();
                node.worker = null;
            }
        }));
        ended.retainAll(assignment.workers());
    }

    boolean isOver() {
        return rescale == null && unfinished.isEmpty() && ended.containsAll(assignment.workers());
    }

    /** Performs one random action, and returns whether it changed anything. */
    boolean step() {
        now += 1_000_000;
        int id = random.nextInt(NODES);
        return (id != slowNode || random.nextInt(SLOWNESS) == 0)
                && nodes.get(id).step();
    }

    @Override
    public String toString() {
        return assignment + ", rescale " + rescale + " done at " + rescaled + ", unfinished " + unfinished + ", ended "
                + ended
                + nodes.values().stream()
                        .filter(node -> node.worker != null)
                        .map(node -> "\n" + node.worker)
                        .toList();
    }
}
