package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.link.LinkSettings;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.Scenario;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.transport.SmallLinks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A simulation of {@link NumbersJob} in which one snapshot or rescale is requested, and one node is killed between two
 * of its messages. Runs are identical up to the kill, so one run can count the messages and others can kill after each
 * of them.
 */
final class KillRun implements Scenario<JobMessage> {
    /** The request. */
    static final String OPERATION = "operation";

    private static final long SEED = 1;
    /**
     * The number of records per partition, read five at a time. They outlast the operation, the loss of a node and
     * another snapshot.
     */
    private static final long RECORDS = 250;

    private static final int PAUSE_MILLIS = 60;
    /** The time after which a silent worker is considered lost. */
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofMillis(600);

    private static final ControlSettings CONTROL = new ControlSettings(
            3,
            HEARTBEAT_TIMEOUT,
            Duration.ofMillis(100),
            Optional.empty(),
            Duration.ofMillis(400),
            Duration.ofSeconds(4),
            Duration.ofMillis(100),
            2);
    /** A multiple of what a run takes: 4 s, and a second for each recovery. */
    private static final Duration LIMIT = Duration.ofSeconds(12);
    /** The time after which a request is retried at another node. */
    private static final Duration PATIENCE = Duration.ofMillis(250);

    /** A node that is one of the initial workers in every plan. */
    private static final String LAST_WORKER = "n3";

    private static final Duration MOMENT = Duration.ofMillis(20);

    private final KillPlan plan;
    private final JobWorld world = new JobWorld(RECORDS, PAUSE_MILLIS);
    private final TreeSet<String> complete = new TreeSet<>();
    private Optional<String> lastLeader = Optional.empty();
    private Optional<Answer> answer = Optional.empty();
    private int leader;
    private KillOutcome.Before before = new KillOutcome.Before(0, 0);
    private boolean isUnderWay;
    private boolean isLaterCommitted;
    private int messages;
    private boolean isOver;
    /** For each message of the operation, the nodes that have received or sent anything since the previous message. */
    private final List<Set<String>> movers = new ArrayList<>();

    private int attempts;

    private KillRun(KillPlan plan) {
        this.plan = plan;
    }

    /**
     * Runs a plan.
     *
     * @throws AssertionError if an invariant is violated
     */
    static KillRun of(KillPlan plan) {
        var one = new KillRun(plan);
        NumbersJob.runIn(one.world);
        var stores = one.world.outside();
        ServiceFactory<JobMessage, JobNode.Signal> factory = node -> NumbersJob.node(
                node, NumbersJob.NARROW, CONTROL, stores, SmallLinks.byReference(LinkSettings.defaults()));
        Simulation.of(JobMessage.class, factory)
                .encodeMessages(false) // frames may be passed by reference
                .nodes(KillPlan.NODES)
                .latency(Latency.exponential(Duration.ofMillis(2)))
                .chaos(LIMIT)
                .settle(Duration.ofSeconds(1))
                .faults(FaultPlan.NONE)
                .run(SEED, one);
        return one;
    }

    /** Returns the node that was the leader when the operation was requested. */
    int leader() {
        return leader;
    }

    /**
     * Returns the points at which to kill a node, as message counts since the request: 0, and each count at which the
     * node has received or sent something since the previous message. Any other point is equivalent to the one before
     * it.
     */
    List<Integer> boundaries(String node) {
        return IntStream.rangeClosed(0, movers.size())
                .filter(message -> message == 0 || movers.get(message - 1).contains(node))
                .boxed()
                .toList();
    }

    /** Returns the number of messages between nodes from the request until the operation had ended at all nodes. */
    int messages() {
        return movers.size();
    }

    /** Returns the outcome of the operation. */
    KillOutcome outcome() {
        return KillOutcome.of(log(), before, answer.orElseThrow());
    }

    @Override
    public void play(SimulationRun<JobMessage> run) {
        var user = new User(run, run.client());
        run.observe(new Boundaries(run));
        run.after(MOMENT, () -> user.prepare());
        run.whenSettled(run::finish); // all was asked by then
        run.check(() -> {
            assertThat(answer).as("the answer to who asked for the operation").isPresent();
            assertThat(isLaterCommitted).as("a later snapshot is committed").isTrue();
            assertThat(complete).as("nodes at which the job is complete").hasSameElementsAs(run.nodeIds());
            JobAccount.check(world.shown, RECORDS);
        });
    }

    /** An observer that counts messages between nodes, and kills the victim after the planned one. */
    private final class Boundaries implements SimulatedNetwork.Observer {
        private final SimulationRun<JobMessage> run;
        /** The nodes that have received or sent anything since the last message was delivered. */
        private final TreeSet<String> moved = new TreeSet<>();

        Boundaries(SimulationRun<JobMessage> run) {
            this.run = run;
        }

        @Override
        public void sent(long number, Letter letter) {
            moved.add(letter.src());
        }

        @Override
        public void taken(long number, Letter letter) {
            if (letter.type().equals("raft_heartbeat")) {
                lastLeader = Optional.of(letter.src());
            }
            if (isUnderWay && SimulatedNetwork.isNode(letter.src()) && SimulatedNetwork.isNode(letter.dest())) {
                moved.add(letter.dest());
                messages++;
                killAt(run, messages);
                if (!plan.kills() && !isOver) {
                    movers.add(Set.copyOf(moved));
                    isOver = KillOutcome.isKnownToAll(world, before);
                }
                moved.clear();
            }
        }
    }

    private void killAt(SimulationRun<JobMessage> run, int message) {
        if (plan.kills() && message == plan.message()) {
            run.inject(new Fault.Crash(plan.victim()));
            run.after(plan.away(), () -> run.inject(new Fault.Restart(plan.victim())));
        }
    }

    /** Returns the decisions, as seen by a node that was not killed. */
    private List<JobWorld.Decided> log() {
        return world.decided.entrySet().stream()
                .filter(node -> !node.getKey().equals(plan.victim()))
                .map(node -> node.getValue())
                .max(Comparator.comparingInt(List::size))
                .orElseThrow();
    }

    /** The client that issues the run's requests. */
    private final class User {
        private final SimulationRun<JobMessage> run;
        private final SimulatedClient<JobMessage> client;

        User(SimulationRun<JobMessage> run, SimulatedClient<JobMessage> client) {
            this.run = run;
            this.client = client;
        }

        /** Retries a request until it is answered, starting at {@code node} and then trying the others in turn. */
        private void ask(Request request, int node, Consumer<Answer> then) {
            client.call(run.nodeIds().get(node), new JobMessage.Asked(request), PATIENCE)
                    .whenDone(outcome -> {
                        if (outcome instanceof Outcome.Ok<JobMessage>(JobMessage.Answered(var told, var problem))
                                && !(told instanceof Answer.Elsewhere)) {
                            then.accept(told);
                        } else {
                            run.after(MOMENT, () -> ask(request, (node + 1) % KillPlan.NODES, then));
                        }
                    });
        }

        /** Moves the job to the plan's initial workers, and takes a snapshot. */
        void prepare() {
            if (lastLeader.isEmpty()) {
                run.after(MOMENT, this::prepare);
                return;
            }
            leader = run.nodeIds().indexOf(lastLeader.get());
            var first = new Request.RescaleOnto("first-" + run.nowNanos(), plan.workers(leader));
            ask(first, leader, moved -> {
                if (!(moved instanceof Answer.Done)) {
                    run.after(MOMENT, this::prepare); // not all workers are there yet
                } else if (plan.isLeaderAtWork()) {
                    takeSecond();
                } else {
                    // In a generation of its own, in which nobody has ever spoken with the leader's worker: else it is
                    // over when that comes back.
                    run.inject(new Fault.Crash(LAST_WORKER));
                    run.after(MOMENT, () -> run.inject(new Fault.Restart(LAST_WORKER)));
                    run.after(MOMENT, this::awaitGeneration);
                }
            });
        }

        private void awaitGeneration() {
            ask(new Request.Status("generation"), leader, told -> {
                if (told instanceof Answer.Standing standing
                        && standing.phase() == JobPhase.RUNNING
                        && standing.generation() > 1) {
                    takeSecond();
                } else {
                    run.after(MOMENT, this::awaitGeneration);
                }
            });
        }

        private void takeSecond() {
            ask(new Request.SnapshotNow("second"), leader, taken -> operate());
        }

        private void operate() {
            before = KillOutcome.Before.of(log());
            isUnderWay = true;
            ask(plan.request(leader), leader, told -> {
                answer = Optional.of(told);
                takeLater();
            });
            run.after(Duration.ZERO, () -> killAt(run, 0)); // behind the request, which takes no time
        }

        /** Takes a further snapshot after the operation has ended, with any outcome, and the node has been killed. */
        private void takeLater() {
            if (messages < plan.message()) {
                run.after(MOMENT, this::takeLater);
                return;
            }
            attempts++;
            ask(new Request.SnapshotNow("later " + attempts), 0, told -> {
                isLaterCommitted = told instanceof Answer.Done;
                run.after(MOMENT, isLaterCommitted ? this::awaitEnd : this::takeLater);
            });
        }

        private void awaitEnd() {
            run.nodeIds()
                    .forEach(node -> client.call(node, new JobMessage.Asked(new Request.Status("s" + node)), PATIENCE)
                            .whenDone(outcome -> {
                                if (outcome
                                                instanceof
                                                Outcome.Ok<JobMessage>(
                                                        JobMessage.Answered(Answer.Standing standing, var problem))
                                        && standing.phase() == JobPhase.COMPLETE) {
                                    complete.add(node);
                                }
                            }));
            if (complete.size() == KillPlan.NODES) {
                run.finish();
            } else {
                run.after(PATIENCE, this::awaitEnd);
            }
        }
    }
}
