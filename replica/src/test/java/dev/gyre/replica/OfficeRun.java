package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeContext;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.simulation.AdminKind;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Wire;
import dev.gyre.testsupport.FaultMix;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** One simulated run of {@link Office}s under every fault. The seed chooses the {@link World}. */
final class OfficeRun {
    static final Duration CHAOS = Duration.ofSeconds(15);

    private static final List<Integer> FOUNDERS = List.of(3, 3, 1, 3, 5, 3, 2);

    /**
     * The circumstances of a run.
     *
     * @param groups the names of the groups. The members of a single group change; those of several do not.
     * @param isPatient whether clients wait until the faults are over
     * @param restores whether each group is backed up and restored
     * @param hasMistakes whether some commands throw
     */
    record World(List<String> groups, boolean isOnDisk, boolean isPatient, boolean restores, boolean hasMistakes) {
        private static final Pattern COUNT = Pattern.compile("count=(\\d+);");

        static World of(long seed, boolean hasLongOutage) {
            var random = new SplittableRandom(seed);
            return new World(
                    random.nextInt(4) == 0 ? List.of(Wire.MAIN, "second", "third") : List.of(Wire.MAIN),
                    random.nextBoolean(),
                    random.nextInt(3) > 0 && !hasLongOutage,
                    random.nextBoolean(),
                    random.nextInt(3) == 0);
        }

        Duration timeout() {
            return Duration.ofSeconds(isPatient ? 70 : 2);
        }

        /** Returns the count in a backup, which ends with the machine's own bytes. */
        int countIn(byte[] backup) {
            if (isOnDisk) {
                return ByteBuffer.wrap(backup).getInt(backup.length - Office.STATE_BYTES);
            }
            var field = COUNT.matcher(new String(backup, StandardCharsets.ISO_8859_1));
            assertThat(field.find()).as("the backup has a count").isTrue();
            return Integer.parseInt(field.group(1));
        }
    }

    private final long seed;
    private final Optional<FaultMix> nemesis;
    private final World world;
    private final SortedMap<String, OfficeHistory> histories = new TreeMap<>();
    private final SortedMap<String, SortedMap<String, DiskOffice.Disk>> disksOfNodes = new TreeMap<>();
    private final SortedSet<String> exercised = new TreeSet<>();

    private LongSupplier clock = () -> 0;

    OfficeRun(long seed) {
        this(seed, Optional.empty());
    }

    /** @param nemesis the faults that replace those of all kinds */
    OfficeRun(long seed, Optional<FaultMix> nemesis) {
        this.seed = seed;
        this.nemesis = nemesis;
        world = World.of(seed, nemesis.equals(Optional.of(FaultMix.LONG_OUTAGE)));
    }

    /** Runs the seed, and returns the names of the rare situations that it has reached. */
    Set<String> run() {
        int founders = FOUNDERS.get(Math.floorMod(seed, FOUNDERS.size()));
        // Rot may leave a node unable to start until it is wiped, which only the operator of a single group does.
        boolean needsEveryNode = founders < 3 || world.restores();
        boolean toleratesRot = world.groups().size() == 1 || !needsEveryNode;
        var simulation = Simulation.of(ReplicaProtocol.class, this::replicas)
                .nodes(founders)
                .nemesis(toleratesRot ? "all,flipped-bit" : "all")
                .chaos(CHAOS)
                .settle(Duration.ofSeconds(60));
        if (world.hasMistakes()) {
            simulation.allow(SimulationProblem.EXCEPTION_SURVIVED);
        }
        nemesis.ifPresent(mix -> simulation.nemesis(mix.names()));
        (world.groups().size() == 1 ? simulation.administration(AdminKind.ALL) : simulation).run(seed, this::play);
        return exercised;
    }

    private OfficeHistory history(String group) {
        return histories.computeIfAbsent(group, name -> new OfficeHistory(() -> clock.getAsLong()));
    }

    private ReplicaService<?, ?, ?> replicas(NodeContext<ReplicaProtocol, Runnable> node) {
        if (node.storage().list().isEmpty()) {
            disksOfNodes.remove(node.nodeId()); // the files of the machines are wiped together with the logs
        }
        var main = new ReplicaService<>(node, spec(node, Wire.MAIN));
        for (var group : world.groups()) {
            var replica = group.equals(Wire.MAIN) ? main : main.addGroup(group, spec(node, group));
            history(group).observe(replica);
        }
        return main;
    }

    private ReplicaSpec<Office.Command, Office.Reply, ?> spec(NodeContext<?, ?> node, String group) {
        if (!world.isOnDisk()) {
            return ReplicaSpec.of(Office.class, () -> audited(new Office(), group))
                    .withRollback(world.hasMistakes());
        }
        var disk = disksOfNodes
                .computeIfAbsent(node.nodeId(), id -> new TreeMap<>())
                .computeIfAbsent(group, name -> new DiskOffice.Disk());
        return ReplicaSpec.of(DiskOffice.class, () -> audited(new DiskOffice(disk), group))
                .withRollback(world.hasMistakes());
    }

    private <S extends Office> S audited(S office, String group) {
        office.auditor = history(group)::applied;
        return office;
    }

    private void play(SimulationRun<ReplicaProtocol> run) {
        clock = run::nowNanos;
        var loads = world.groups().stream()
                .map(group -> new OfficeLoad(run, group, world, history(group), exercised))
                .toList();
        run.observe(new RetryDetector());
        // Unlike a delay, a period does not count a long outage.
        run.every(CHAOS, () -> {
            loads.forEach(OfficeLoad::requireService);
            finishWhenComplete(run, loads);
        });
        run.check(() -> {
            loads.forEach(OfficeLoad::check);
            if (world.groups().size() > 1) {
                exercised.add("a node has several groups");
            }
            var disks = disksOfNodes.values().stream().flatMap(ofNode -> ofNode.values().stream());
            if (!world.restores() && disks.anyMatch(disk -> disk.restores > 0)) {
                exercised.add("a checkpoint is installed");
            }
        });
    }

    /**
     * Heals the faults when the loads are complete, and ends the run when they are complete again. A command whose client
     * has given up may be applied in between, and the watch then needs time to deliver it.
     */
    static void finishWhenComplete(SimulationRun<?> run, List<OfficeLoad> loads) {
        if (loads.stream().allMatch(OfficeLoad::isComplete)) {
            run.finish();
        }
        run.after(Duration.ofMillis(100), () -> finishWhenComplete(run, loads));
    }

    /** Notices when a command is answered from its session: a node then sends the same answer again. */
    private final class RetryDetector implements SimulatedNetwork.Observer {
        private final Set<String> answered = new HashSet<>();

        @Override
        public void sent(long number, Letter letter) {
            if (world.groups().size() == 1 && letter.payload() instanceof Wire.Answers(var answers)) {
                for (var answer : answers) {
                    if (answer instanceof Answer.Applied(long index, var reply)
                            && !new String(reply, StandardCharsets.UTF_8).contains("\"id\":0")
                            && !answered.add(letter.src() + " " + index)) {
                        exercised.add("a retry is answered from its session");
                    }
                }
            }
        }
    }
}
