package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.RaftProblem;
import dev.gyre.replica.wire.Wire;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Simulates clients whose commands throw, beside one that behaves. The seed chooses their habit, the time that a rollback takes,
 * which stands for the size of the state, and whether a member is down.
 */
class CarelessClientTest {
    private static final long BAD = -1;
    private static final Duration PACE = Duration.ofMillis(20);
    private static final Duration CALM = Duration.ofSeconds(2);

    private enum Habit {
        BURSTS_IN_ONE_SESSION,
        GOOD_AND_BAD_IN_TURN,
        NEW_SESSION_FOR_EACH_BURST,
        NEW_SESSIONS_THAT_BEGIN_WELL
    }

    private static final class Disk {
        Optional<DiskMachine.Position> position = Optional.empty();
        long sum;
    }

    /** Adds numbers, and throws after it has added a negative one. */
    static final class Sum implements DiskMachine<Long, Long> {
        private final Disk disk;
        private long sum;

        private Sum(Disk disk) {
            this.disk = disk;
            sum = disk.sum;
        }

        @Override
        public Long apply(Long amount, Context<Long, Long> context) {
            sum += amount;
            if (amount < 0) {
                throw new IllegalArgumentException("negative");
            }
            return sum;
        }

        @Override
        public void sessionEnded(
                long session, Context<Long, Long> context) {} // makes clients keep their sessions alive

        @Override
        public Optional<Position> lastCommit() {
            return disk.position;
        }

        @Override
        public void commit(Position position) {
            disk.position = Optional.of(position);
            disk.sum = sum;
        }

        @Override
        public Checkpoint checkpoint() {
            long committed = sum;
            return new Checkpoint() {
                @Override
                public void write(OutputStream out) throws IOException {
                    new DataOutputStream(out).writeLong(committed);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = new DataInputStream(in).readLong();
        }

        @Override
        public void close() {}
    }

    private static final ReplicaSpec<Long, Long, Sum> SPEC = ReplicaSpec.of(Sum.class, () -> new Sum(new Disk()));

    /** Three replicas whose machines take a while to open, and a client that adds 1 at a steady pace. */
    private static final class Group {
        private final TreeMap<String, Disk> disks = new TreeMap<>();
        private final Duration rollback;
        private long served;
        private boolean isOver;

        Group(Duration rollback) {
            this.rollback = rollback;
        }

        void run(long seed, Consumer<Script> scenario) {
            ServiceFactory<ReplicaProtocol, Runnable> replicas = node -> {
                var calls = new SlowCalls(node);
                var disk = disks.computeIfAbsent(node.nodeId(), id -> new Disk());
                var spec = ReplicaSpec.of(Sum.class, () -> {
                    calls.hang(rollback);
                    return new Sum(disk);
                });
                return new ReplicaService<>(
                        calls.node(), spec.withRollback(true).withSessionTimeout(Duration.ofSeconds(10)));
            };
            var simulation = Simulation.of(ReplicaProtocol.class, replicas);
            Script.runThrowing(seed, simulation.latency(Latency.constant(Duration.ofMillis(1))), script -> {
                script.pause(Duration.ofSeconds(3));
                scenario.accept(script);
            });
        }

        void behave(Script script, NodeClient<Long, Long> client) {
            client.submit(1L).whenDone(outcome -> {
                assertThat(outcome).as("the sum").isEqualTo(new Outcome.Ok<>(++served));
                later(script, PACE.plus(rollback.dividedBy(8)), () -> behave(script, client));
            });
        }

        void later(Script script, Duration delay, Runnable action) {
            if (!isOver) {
                script.simulation().after(delay, action);
            }
        }

        void misbehave(Script script, Habit habit, NodeClient<Long, Long> usual) {
            Runnable again = () -> misbehave(script, habit, usual);
            switch (habit) {
                case BURSTS_IN_ONE_SESSION -> burst(usual, 100).whenDone(done -> later(script, PACE, again));
                case GOOD_AND_BAD_IN_TURN ->
                    usual.submit(0L).then(done -> burst(usual, 1)).whenDone(done -> later(script, PACE, again));
                case NEW_SESSION_FOR_EACH_BURST -> {
                    var unused = burst(script.client(SPEC), 10);
                    later(script, rollback.multipliedBy(3).plusMillis(200), again);
                }
                case NEW_SESSIONS_THAT_BEGIN_WELL -> {
                    var client = script.client(SPEC);
                    client.submit(0L).whenDone(done -> burst(client, 1).whenDone(outcomes -> {}));
                    later(script, rollback.multipliedBy(3), again);
                }
            }
        }
    }

    private static Promise<List<Outcome<Long>>> burst(NodeClient<Long, Long> client, int count) {
        return Promise.all(LongStream.range(0, count)
                        .mapToObj(i -> client.submit(BAD))
                        .toList())
                .map(outcomes -> {
                    assertThat(outcomes).noneMatch(Outcome.Ok.class::isInstance);
                    return outcomes;
                });
    }

    private static void expectThrottling(Script script, String node, boolean isExpected) {
        script.get(
                () -> script.operator(Wire.MAIN).problems(node),
                problems -> assertThat(problems)
                        .filteredOn(problem -> problem.is(RaftProblem.COMMANDS_THROTTLED))
                        .hasSize(isExpected ? 1 : 0)
                        .allMatch(problem -> problem.text().contains("IllegalArgumentException")
                                && !problem.text().contains("negative")));
    }

    @Test
    @Sweep
    @Slow
    void clientThatBehavesKeepsHalfOfItsRate() {
        Seeds.of(8, 200).forEachInParallel(seed -> {
            var random = new SplittableRandom(seed);
            var habit = Habit.values()[Math.floorMod(seed, Habit.values().length)];
            var rollback = Duration.ofMillis(20L << random.nextInt(7));
            int down = random.nextInt(-2, 3);
            int careless = random.nextInt(1, 4);
            var trouble = rollback.multipliedBy(60).plusSeconds(10);
            var group = new Group(rollback);
            group.run(seed, script -> {
                var counts = new ArrayList<Long>();
                if (down >= 0) {
                    script.inject(new Fault.Crash(Script.NODES.get(down)));
                }
                script.then(() -> group.behave(script, script.client(SPEC)));
                script.until(() -> group.served > 0);
                script.pause(CALM);
                script.then(() -> counts.add(group.served));
                for (int i = 0; i < careless; i++) {
                    script.then(() -> group.misbehave(script, habit, script.client(SPEC)));
                }
                script.pause(trouble);
                script.then(() -> {
                    long usual = counts.getFirst() * trouble.toMillis() / CALM.toMillis();
                    assertThat(group.served - counts.getFirst())
                            .as("commands beside %d clients with %s, and rollbacks of %s", careless, habit, rollback)
                            .isBetween(usual / 2, usual * 19 / 20);
                    group.isOver = true;
                });
                expectThrottling(script, Script.NODES.get(Math.floorMod(down + 1, 3)), true);
            });
        });
    }

    @Test
    void singleMistakeHoldsBackNobody() {
        new Group(Duration.ofSeconds(1)).run(1, script -> {
            var client = script.client(SPEC);
            script.expectError(() -> client.submit(BAD), "negative");
            script.expect(() -> client.submit(1L, Duration.ofMillis(100)), 1L);
            expectThrottling(script, "n0", false);
        });
    }

    @Test
    @EveryCommit
    void sessionThatIsHeldBackLearnsWhyAndStaysOpenWhileANewOneIsServed() {
        new Group(Duration.ofSeconds(3)).run(1, script -> {
            var client = script.client(SPEC);
            var states = new ArrayList<SessionState>();
            script.expectError(() -> client.submit(BAD), "negative");
            script.expectError(() -> client.submit(BAD), "negative");
            script.then(() -> client.onSessionState((state, session) -> states.add(state)));
            script.expect(() -> script.client(SPEC).submit(1L, Duration.ofSeconds(1)), 1L);
            script.call(
                    () -> client.submit(1L, Duration.ofSeconds(15)),
                    outcome -> assertThat(outcome).asString().contains("commands of this session have thrown"));
            expectThrottling(script, "n0", true);
            script.expect(() -> client.submit(1L), 2L);
            script.then(() -> assertThat(states).hasSize(1));
            script.pause(Duration.ofSeconds(16));
            expectThrottling(script, "n0", false);
        });
    }

    @Test
    void memberThatIsDownDelaysOnlyTheFirstDecision() {
        new Group(Duration.ZERO).run(1, script -> {
            var client = script.client(SPEC);
            script.inject(new Fault.Crash("n2"));
            script.expectError(() -> client.submit(BAD), "negative");
            script.call(
                    () -> client.submit(BAD, Duration.ofMillis(400)),
                    outcome -> assertThat(Script.definiteError(outcome).code()).isEqualTo(ErrorCode.ABORT));
        });
    }
}
