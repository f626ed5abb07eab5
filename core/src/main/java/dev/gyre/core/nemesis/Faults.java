package dev.gyre.core.nemesis;

import dev.gyre.core.audit.Resource;
import dev.gyre.core.harness.Draws;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjDoubleConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The faults that a test can select by name. */
public final class Faults {
    /** The marker with which the value of a skipped fault begins. It is part of the format of stored histories. */
    public static final String SKIPPED = "skipped: ";

    /** The fault that kills nodes and empties their disks, whatever is lost by that. */
    public static final String KILL_WIPE = "kill-wipe";

    /** The fault in which an operator empties the disk of one member while the others have the data. */
    public static final String WIPE = "wipe";

    /** The fault in which an operator removes a member, and later adds it again. */
    public static final String MEMBERSHIP = "membership";

    /** The fault that corrupts the durable data of one simulated node. */
    public static final String FLIPPED_BIT = "flipped-bit";

    /** The fault that makes the fault points of simulated nodes fire. */
    public static final String FAULT_POINTS = "fault-points";

    /** The fault that kills nodes. Simulated ones lose power. */
    public static final String KILL = "kill";

    /** The fault that ends the process of a simulated node, but leaves its machine running. */
    public static final String KILL_PROCESS = "kill-process";

    /** The fault that divides the nodes into groups. */
    public static final String PARTITION = "partition";

    /** The fault that makes links hold their messages back. */
    public static final String CLOG = "clog";

    /** The fault that stalls the disks of simulated nodes, and then cuts their power. */
    public static final String LOST_WRITES = "lost-writes";

    /** The fault that loses messages. */
    public static final String LOSS = "loss";

    /** The fault that delivers messages twice. */
    public static final String DUPLICATE = "duplicate";

    /** The fault that lets messages overtake each other. */
    public static final String REORDER = "reorder";

    /** The fault that sets the time of day of a simulated node back. */
    public static final String WALL_CLOCK = "wall-clock";

    /** The fault that suspends nodes. */
    public static final String PAUSE = "pause";

    /** The fault that makes the steps of a simulated node take time. */
    public static final String SLOW_STEPS = "slow-steps";

    /** The fault that prolongs the active faults of a simulation by minutes or hours. */
    public static final String LONG_OUTAGE = "long-outage";

    /** The fault that gives background work an unknown outcome. */
    public static final String BACKGROUND_WORK = "background-work";

    /** The fault that breaks the links of a scenario's clients. */
    public static final String CLIENTS = "clients";

    /** The fault that restarts a node of a scenario gracefully. */
    public static final String RESTART = "restart";

    /** The fault that restarts a node of a scenario gracefully, with the newer version of its role. */
    public static final String UPGRADE = "upgrade";

    /** The fault that holds back the messages between nodes and outside services. */
    public static final String SERVICES = "services";

    static final List<String> MAELSTROM_SERVICES = List.of("lin-kv", "seq-kv", "lww-kv", "lin-tso");

    /** Makes every second fsync take longer than most timeouts. */
    private static final double SLOW_DISK_FACTOR = 2_000;

    private static final double SLOW_LINK_FACTOR = 20;

    /** Enough for the heartbeats of most protocols, but not for a snapshot or a backlog. */
    private static final long NARROW_BYTES_PER_SECOND = 4_000;

    private static final String MESSAGES = "messages between nodes";

    /** The faults that affect individual messages, which do not apply to a TCP stream. */
    private static final List<String> OF_MESSAGES = List.of(DUPLICATE, LOSS, REORDER);

    /** The faults after which a node may have to restart. */
    private static final List<String> CRASHING = List.of(
            KILL,
            "power",
            "leader",
            "ambush",
            "full-disk",
            "failed-sync",
            LOST_WRITES,
            KILL_PROCESS,
            RESTART,
            UPGRADE,
            KILL_WIPE,
            WIPE);

    private static final List<FaultType> ANYWHERE = List.of(
            new PartitionFault(),
            new LinkFault(
                    "one-way",
                    (net, src, dest) -> net.cut("one-way", src, dest),
                    (net, src, dest) -> net.mend("one-way")),
            new LinkFault(
                    "slow",
                    (net, src, dest) -> net.slow(src, dest, SLOW_LINK_FACTOR),
                    (net, src, dest) -> net.slow(src, dest, 1)),
            new LinkFault(CLOG, SimulatedNetwork::clog, SimulatedNetwork::unclog),
            new MessageFault(
                    new RandomShareFault(
                            LOSS, MESSAGES, (target, share) -> target.network().lose(share)),
                    SimulatedNetwork.Fate.LOST),
            new MessageFault(
                    new RandomShareFault(
                            DUPLICATE,
                            MESSAGES,
                            (target, share) -> target.network().duplicate(share)),
                    SimulatedNetwork.Fate.REPEATED),
            new MessageFault(new ReorderFault(), SimulatedNetwork.Fate.HELD),
            new NodeFault(
                    SERVICES, false, onServiceLinks(SimulatedNetwork::clog), onServiceLinks(SimulatedNetwork::unclog)),
            new NodeFault(KILL, true, FaultTarget::kill, FaultTarget::restart),
            new NodeFault(PAUSE, true, FaultTarget::pause, FaultTarget::resume),
            new PowerFault("power", false),
            new OutageFault.AtLeader());

    private static final List<FaultType> IN_SIMULATION = List.of(
            new ClockFault(),
            disk("slow-disk", node -> node.slowDisk(SLOW_DISK_FACTOR)),
            disk("full-disk", node -> node.fillDisk(true)),
            disk("failed-sync", node -> node.failSyncs(true)),
            disk("hung-disk", node -> node.hangDisk(true)),
            new PowerFault(LOST_WRITES, true),
            new WallClockFault(),
            new OutageFault.Ambush(),
            new LinkFault(
                    "narrow",
                    (net, src, dest) -> net.narrow(src, dest, NARROW_BYTES_PER_SECOND),
                    SimulatedNetwork::widen),
            onEachNode(FAULT_POINTS, "the visits of enabled fault points", SimulatedNode::fireFaultPoints),
            new ProcessCrash(),
            new SlowSteps());

    private static final List<FaultType> ON_REQUEST = List.of(
            new NodeFault(KILL_WIPE, true, Faults::killAndWipe, FaultTarget::restart), new LongOutage(), new BitFlip());

    /** The faults that a seed draws by themselves, so that they do not change which of the others it has. */
    private static final List<FaultType> FURTHER = List.of(
            onEachNode(BACKGROUND_WORK, "the outcomes of background work", SimulatedNode::loseWork),
            new ClientFault(),
            new GracefulRestart(RESTART, false),
            new GracefulRestart(UPGRADE, true));

    private Faults() {}

    private static void killAndWipe(FaultTarget target, String node) {
        target.kill(node);
        target.wipe(node);
    }

    /** Acts on both directions between a node and each service. If they are clogged, the outcome of a request is unknown. */
    private static BiConsumer<FaultTarget, String> onServiceLinks(LinkFault.OnLink action) {
        return (target, node) -> {
            for (var service : target.services()) {
                action.apply(target.network(), node, service);
                action.apply(target.network(), service, node);
            }
        };
    }

    /** Returns a disk fault. It may crash the node, so healing it also restarts the node. */
    private static FaultType disk(String name, Consumer<SimulatedNode<?, ?>> strike) {
        return new NodeFault(
                name, true, (target, node) -> target.simulated(node).ifPresent(strike), (target, node) -> {
                    target.simulated(node).ifPresent(SimulatedNode::mendDisk);
                    target.restart(node);
                });
    }

    /** Returns a fault that sets a probability on every simulated node that allows it. */
    private static FaultType onEachNode(String name, String events, ObjDoubleConsumer<SimulatedNode<?, ?>> set) {
        return new RandomShareFault(
                name,
                events,
                (target, share) -> target.nodes().stream()
                        .filter(id -> !target.spared(name).contains(id))
                        .forEach(id -> target.simulated(id).ifPresent(node -> set.accept(node, share))));
    }

    /** Returns the names of the faults available for processes. */
    public static List<String> names() {
        return ANYWHERE.stream().map(FaultType::name).sorted().toList();
    }

    /** Returns the names of the faults available for processes that communicate over TCP. */
    public static List<String> connectedNames() {
        return names().stream().filter(name -> !OF_MESSAGES.contains(name)).toList();
    }

    /** Returns the names of the faults that are available only in a simulation. */
    public static List<String> simulatedNames() {
        return IN_SIMULATION.stream().map(FaultType::name).sorted().toList();
    }

    /** Returns the names of the faults that {@code all} does not select. */
    public static List<String> optionalNames() {
        return ON_REQUEST.stream().map(FaultType::name).toList();
    }

    /** Returns the names of the faults that only a scenario can have, because a workload has no roles and checks its clients. */
    public static List<String> scenarioNames() {
        return List.of(CLIENTS, RESTART, UPGRADE);
    }

    /** Returns whether a fault does not strike at all unless the test has what it acts on. */
    public static boolean needsTarget(String name) {
        return List.of(SERVICES, CLIENTS, BACKGROUND_WORK, UPGRADE).contains(name);
    }

    /** Returns what the nodes must use while a fault is active, for it to have an effect. */
    public static Resource resourceOf(String name) {
        return switch (name) {
            case PARTITION, "one-way", "slow", CLOG, LOSS, REORDER, "narrow" -> Resource.MESSAGES;
            case DUPLICATE -> Resource.PEER_MESSAGES;
            case "slow-disk", "full-disk", "failed-sync", "hung-disk" -> Resource.DISK;
            case SERVICES -> Resource.SERVICES;
            case CLIENTS -> Resource.CLIENTS;
            case BACKGROUND_WORK -> Resource.BACKGROUND_WORK;
            case WALL_CLOCK -> Resource.WALL_CLOCK;
            case FAULT_POINTS -> Resource.FAULT_POINTS;
            default -> Resource.NODES;
        };
    }

    /** Returns whether a fault may make a node lose what it has in memory. */
    public static boolean mayCrash(String name) {
        return CRASHING.contains(name);
    }

    /** Returns whether a guided run times this fault: it aims it at steps of the nodes, or makes it {@link Noise}. */
    public static boolean canBeGuided(String name) {
        return name.equals(DUPLICATE) || !Tactic.of(name).isEmpty();
    }

    /** Draws the faults of a guided run from allowed ones, of which at least one can be guided. */
    public static List<String> drawGuided(List<String> allowed, RandomGenerator random) {
        var chosen = new ArrayList<>(allowed);
        chosen.removeIf(name -> random.nextDouble() >= guidedShare(name));
        if (chosen.stream().noneMatch(Faults::canBeGuided)) {
            chosen.add(Draws.oneOf(
                    random, allowed.stream().filter(Faults::canBeGuided).toList()));
        }
        return chosen;
    }

    /** Returns the share of the guided runs that have a fault. */
    private static double guidedShare(String name) {
        return switch (name) {
            case PARTITION -> 0.9;
            case KILL, CLOG, REORDER -> 0.55;
            case LOST_WRITES, DUPLICATE, LOSS, WALL_CLOCK -> 0.4;
            default -> canBeGuided(name) ? 0.2 : 0.03;
        };
    }

    /** Returns the fault with the given name, if there is one. */
    public static Optional<FaultType> named(String name) {
        return Stream.of(ANYWHERE, IN_SIMULATION, ON_REQUEST, FURTHER)
                .flatMap(List::stream)
                .filter(fault -> fault.name().equals(name))
                .findFirst();
    }

    /**
     * Returns the exception for a name that denotes no fault.
     *
     * @param further the names that the caller accepts besides those of this class
     */
    public static IllegalArgumentException unknown(String name, List<String> further) {
        var valid = Stream.of(names(), simulatedNames(), List.of(BACKGROUND_WORK), optionalNames(), further)
                .flatMap(List::stream)
                .toList();
        return new IllegalArgumentException(
                "unknown fault \"" + name + "\"; valid names are " + String.join(", ", valid));
    }

    /** Returns the length of a {@linkplain #LONG_OUTAGE long outage}. */
    public static double outageSeconds(ScheduledFault outage) {
        return FaultArguments.number(
                LONG_OUTAGE,
                FaultArguments.parts(LONG_OUTAGE, outage.what(), "600").getFirst());
    }
}
