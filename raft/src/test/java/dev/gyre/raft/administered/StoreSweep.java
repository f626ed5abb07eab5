package dev.gyre.raft.administered;

import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.AdminKind;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.administered.Store.Msg;
import dev.gyre.raft.replicated.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The simulation of a {@link Store} under a writing and reading client, with every fault and all administration. */
final class StoreSweep {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TURN = Duration.ofMillis(300);

    /** The number of founders, by seed. */
    private static final List<Integer> FOUNDERS = List.of(3, 1, 3, 2, 3, 1, 3, 5);

    private final SimulationRun<Msg> run;
    private final SimulatedClient<Msg> client;
    private final List<Integer> acknowledged = new ArrayList<>();
    private List<Integer> longestRead = List.of();

    private StoreSweep(SimulationRun<Msg> run) {
        this.run = run;
        this.client = run.client();
    }

    static Simulation<Msg, RaftEvent<Command<Msg>>> simulation(long seed) {
        return Simulation.of(Msg.class, Store::new)
                .nodes(FOUNDERS.get(Math.floorMod(seed, FOUNDERS.size())))
                .nemesis("all", "flipped-bit")
                .administration(AdminKind.ALL)
                .seeds(List.of(seed));
    }

    /** Runs one seed, and throws if it fails. */
    static void runSeed(long seed) {
        simulation(seed).run(seed, StoreSweep::play);
    }

    /** The scenario. Every read is checked at once, so that a loss is reported before its consequences are. */
    static void play(SimulationRun<Msg> run) {
        var sweep = new StoreSweep(run);
        run.every(Duration.ofMillis(150), () -> sweep.write(run.anyNode(), (int) (run.nowNanos() / 1_000_000)));
        run.every(Duration.ofMillis(200), () -> sweep.read(run.anyNode()));
        run.whenSettled(sweep::requireService);
    }

    private void write(String node, int number) {
        client.call(node, new Msg.Append(number), TIMEOUT).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                acknowledged.add(number);
            }
        });
    }

    private void read(String node) {
        int known = acknowledged.size();
        client.call(node, new Msg.Read(), TIMEOUT).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<Msg>(Msg.ReadOk(var numbers))) {
                check(node, numbers, acknowledged.subList(0, known));
            }
        });
    }

    private void check(String node, List<Integer> numbers, List<Integer> expected) {
        var present = new BitSet();
        numbers.forEach(present::set);
        var lost = expected.stream().filter(number -> !present.get(number)).toList();
        if (!lost.isEmpty()) {
            throw new AssertionError("an acknowledged write is lost: a read at " + node + " lacks " + lost);
        }
        if (present.cardinality() < numbers.size()) {
            throw new AssertionError("a write was applied twice at " + node + ": " + numbers);
        }
        int common = Math.min(numbers.size(), longestRead.size());
        if (!numbers.subList(0, common).equals(longestRead.subList(0, common))) {
            throw new AssertionError(node + " returns " + numbers + ", but an earlier read returned " + longestRead);
        }
        longestRead = numbers.size() > common ? numbers : longestRead;
    }

    /**
     * After the faults every member accepts a write, and then returns all acknowledged ones. The members take turns:
     * one that falls behind concurrent writes may get a snapshot, and then cannot know the outcome of its own.
     */
    private void requireService() {
        var members = run.nodeIds();
        var served = new ArrayList<String>();
        for (var member : members) {
            int turn = members.indexOf(member);
            run.after(
                    TURN.multipliedBy(turn),
                    () -> writeAndRead(member, turn, () -> {
                        served.add(member);
                        if (served.size() == members.size()) {
                            run.finish();
                        }
                    }));
        }
        run.check(() -> {
            if (served.size() < members.size()) {
                throw new AssertionError("of the members " + members + " only " + served + " serve after the faults");
            }
        });
    }

    private void writeAndRead(String member, int number, Runnable next) {
        client.call(member, new Msg.Append(number), TIMEOUT).whenDone(written -> {
            requireOk(member, written);
            acknowledged.add(number);
            var expected = List.copyOf(acknowledged);
            client.call(member, new Msg.Read(), TIMEOUT).whenDone(read -> {
                check(member, ((Msg.ReadOk) requireOk(member, read)).numbers(), expected);
                next.run();
            });
        });
    }

    private static Msg requireOk(String member, Outcome<Msg> outcome) {
        if (outcome instanceof Outcome.Ok<Msg>(var reply)) {
            return reply;
        }
        throw new AssertionError(member + " does not serve after the faults: " + outcome);
    }
}
