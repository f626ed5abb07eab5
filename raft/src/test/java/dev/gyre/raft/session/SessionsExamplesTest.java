package dev.gyre.raft.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Request;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftEvent.Committed;
import dev.gyre.raft.RaftEvent.LeaderChanged;
import dev.gyre.raft.RaftEvent.MembershipChanged;
import dev.gyre.raft.RaftEvent.ProposalFailed;
import dev.gyre.raft.RaftEvent.ProposalUnknown;
import dev.gyre.raft.RaftEvent.RestoreSnapshot;
import dev.gyre.raft.RaftEvent.SnapshotRequested;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.session.SessionOutcome.Applied;
import dev.gyre.raft.session.SessionOutcome.Expired;
import dev.gyre.raft.session.SessionOutcome.Forgotten;
import dev.gyre.raft.session.SessionOutcome.Full;
import dev.gyre.raft.session.SessionOutcome.Repeated;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Runs the example in the Javadoc of {@link Sessions}, and checks what that Javadoc says about session time. */
class SessionsExamplesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TWO_MINUTES = Duration.ofMinutes(2);

    sealed interface Msg {
        record Register() implements Msg {}

        record Registered(long session) implements Msg {}

        record Add(SessionRequest id, long amount) implements Msg {}

        record Total(long total) implements Msg {}
    }

    record Op(long timeNanos, Request client, Msg request) {}

    static final class TotalCodec implements AnswerCodec<Long> {
        @Override
        public byte[] encode(Long total) {
            return ByteBuffer.allocate(Long.BYTES).putLong(total).array();
        }

        @Override
        public Long decode(byte[] bytes) {
            return ByteBuffer.wrap(bytes).getLong();
        }
    }

    static final class Counter implements Service<Msg, RaftEvent<Op>> {
        private static final SessionSettings SETTINGS =
                new SessionSettings(1_000, 16, 1_024, Duration.ofMinutes(1).toNanos());

        private final RaftService<Op> raft;
        private final SessionClock clock;
        private Sessions<Long> sessions = new Sessions<>(SETTINGS, new TotalCodec());
        private long total;

        Counter(NodeContext<Msg, RaftEvent<Op>> node) {
            raft = RaftService.embed(node, Op.class);
            clock = new SessionClock(node::nowNanos);
        }

        @Override
        public void step(Event<Msg, RaftEvent<Op>> event, Network<Msg> network) {
            switch (event) {
                case Event.Received(var message) ->
                    raft.propose(new Op(clock.nowNanos(), message.request(), message.payload()));
                case Event.Signal(var signal) -> onRaftEvent(signal, network);
                case Event.EndOfInput() -> {}
            }
        }

        private void onRaftEvent(RaftEvent<Op> event, Network<Msg> network) {
            switch (event) {
                case Committed(var index, var term, var op, var here) -> {
                    try {
                        var reply = apply(index, op);
                        if (here) {
                            network.reply(op.client(), reply);
                        }
                    } catch (RpcError refusal) {
                        if (here) {
                            network.reply(op.client(), refusal.code(), refusal.text());
                        }
                    }
                }
                case ProposalFailed<Op> failed ->
                    network.reply(failed.entry().client(), raft.code(failed), failed.reason());
                case ProposalUnknown(var op, var why) -> network.reply(op.client(), ErrorCode.TIMEOUT, why);
                case SnapshotRequested(var index) -> raft.snapshot(index, snapshot());
                case RestoreSnapshot(var index, var term, var bytes) -> restore(bytes);
                case LeaderChanged(var role, var term, var leader) -> clock.leaderKnown(leader.isPresent());
                case MembershipChanged<?> ignored -> {}
            }
            clock.catchUp(sessions.timeNanos());
        }

        private Msg apply(long index, Op op) {
            sessions.advanceTo(op.timeNanos());
            return switch (op.request()) {
                case Msg.Register() -> register(index);
                case Msg.Add(var id, var amount) -> add(id, amount);
                default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is not a request");
            };
        }

        private Msg register(long index) {
            if (sessions.register(index).contains(index)) {
                throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "too many sessions");
            }
            return new Msg.Registered(index);
        }

        private Msg add(SessionRequest id, long amount) {
            return switch (sessions.apply(id, () -> total += amount)) {
                case Applied(var answer) -> new Msg.Total(answer);
                case Repeated(var answer) -> new Msg.Total(answer);
                case Full(var acked) -> throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "session full");
                case Forgotten() -> throw new RpcError(ErrorCode.ABORT, "already acknowledged");
                case Expired() -> throw new RpcError(ErrorCode.PRECONDITION_FAILED, "session expired");
            };
        }

        private byte[] snapshot() {
            var stored = sessions.toBytes();
            var bytes = ByteBuffer.allocate(Long.BYTES + stored.length);
            return bytes.putLong(total).put(stored).array();
        }

        private void restore(byte[] bytes) {
            total = ByteBuffer.wrap(bytes).getLong();
            sessions = Sessions.restore(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length), new TotalCodec());
        }
    }

    private static Simulation<Msg, RaftEvent<Op>> counters() {
        return Simulation.of(Msg.class, Counter::new);
    }

    /** Sends a request to random nodes until one of them answers it. */
    private static void retry(SimulationRun<Msg> run, Msg request, Consumer<Msg> onReply) {
        run.client().call(run.anyNode(), request, TIMEOUT).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<Msg>(var reply)) {
                onReply.accept(reply);
            } else {
                run.after(Duration.ofMillis(100), () -> retry(run, request, onReply));
            }
        });
    }

    private static void addOnes(SimulationRun<Msg> run, long session, int count, List<Msg> replies) {
        long sequence = replies.size() + 1L;
        if (sequence <= count) {
            var add = new Msg.Add(new SessionRequest(session, sequence, sequence - 1), 1);
            // Each request is sent again even after a reply, as if that reply had been lost.
            retry(
                    run,
                    add,
                    lost -> retry(run, add, reply -> {
                        replies.add(reply);
                        addOnes(run, session, count, replies);
                    }));
        }
    }

    @Test
    @Sweep
    void retriedRequestsAreAppliedOnceUnderFaults() {
        var seeds = Seeds.of(1, 10);
        counters().nemesis("all").sweep(seeds.first(), seeds.count(), run -> {
            var replies = new ArrayList<Msg>();
            retry(run, new Msg.Register(), reply -> addOnes(run, ((Msg.Registered) reply).session(), 50, replies));
            run.check(() -> assertThat(replies)
                    .isNotEmpty()
                    .isEqualTo(LongStream.rangeClosed(1, replies.size())
                            .mapToObj(Msg.Total::new)
                            .toList()));
        });
    }

    /** Opens a session, leaves it unused for twice its idle timeout, and checks the outcome of its first request. */
    private static void afterTwoIdleMinutes(Consumer<SimulationRun<Msg>> meanwhile, Consumer<Outcome<Msg>> check) {
        counters()
                .nodes(3)
                .faults(FaultPlan.NONE)
                .chaos(TWO_MINUTES.plusSeconds(30))
                .run(1, run -> {
                    var result = new Promise<Msg>();
                    retry(run, new Msg.Register(), reply -> {
                        meanwhile.accept(run);
                        var add = new Msg.Add(new SessionRequest(((Msg.Registered) reply).session(), 1, 0), 5);
                        run.after(
                                TWO_MINUTES.plusSeconds(15),
                                () -> run.client().call("n0", add, TIMEOUT).whenDone(result::complete));
                    });
                    run.check(() -> check.accept(result.outcome()));
                });
    }

    @Test
    void sessionSurvivesAnOutageOfTheGroup() {
        afterTwoIdleMinutes(
                run -> {
                    run.inject(new Fault.Partition(List.of(List.of("n0"), List.of("n1"), List.of("n2"))));
                    run.after(TWO_MINUTES, () -> run.inject(new Fault.HealPartition()));
                },
                outcome -> assertThat(outcome.orThrow()).isEqualTo(new Msg.Total(5)));
    }

    @Test
    void sessionExpiresWhileTheGroupHasALeader() {
        afterTwoIdleMinutes(
                run -> {}, outcome -> assertThatThrownBy(outcome::orThrow).hasMessageContaining("session expired"));
    }

    @Test
    void sessionExpiresWhileAllNodesArePaused() {
        afterTwoIdleMinutes(
                run -> run.nodeIds().forEach(node -> {
                    run.inject(new Fault.Pause(node));
                    run.after(TWO_MINUTES, () -> run.inject(new Fault.Resume(node)));
                }),
                outcome -> assertThatThrownBy(outcome::orThrow).hasMessageContaining("session expired"));
    }
}
