package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Request;
import dev.gyre.core.Service;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.session.AnswerCodec;
import dev.gyre.raft.session.SessionClock;
import dev.gyre.raft.session.SessionOutcome;
import dev.gyre.raft.session.SessionRequest;
import dev.gyre.raft.session.SessionSettings;
import dev.gyre.raft.session.Sessions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The counter with client sessions that docs/reference/raft.md shows. */
class RaftSessionsPageTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    sealed interface Msg {
        record Register() implements Msg {}

        record Registered(long session) implements Msg {}

        record Add(SessionRequest request, long delta) implements Msg {}

        record Total(long total) implements Msg {}
    }

    sealed interface Op {
        Request client();

        record Register(Request client, long timeNanos) implements Op {}

        record Add(Request client, long timeNanos, SessionRequest request, long delta) implements Op {}
    }

    private static final class Totals implements AnswerCodec<Long> {
        @Override
        public byte[] encode(Long total) {
            return ByteBuffer.allocate(8).putLong(total).array();
        }

        @Override
        public Long decode(byte[] bytes) {
            return ByteBuffer.wrap(bytes).getLong();
        }
    }

    static final class SessionCounter implements Service<Msg, RaftEvent<Op>> {
        private final RaftService<Op> raft;
        private final SessionClock clock;
        private Sessions<Long> sessions = new Sessions<>(SessionSettings.defaults(), new Totals());
        private long total;

        SessionCounter(NodeContext<Msg, RaftEvent<Op>> node) {
            raft = RaftService.embed(node, Op.class);
            clock = new SessionClock(node::nowNanos);
        }

        @Override
        public void step(Event<Msg, RaftEvent<Op>> event, Network<Msg> network) {
            switch (event) {
                case Event.Received(var message) ->
                    raft.propose(
                            message.payload() instanceof Msg.Add(var request, long delta)
                                    ? new Op.Add(message.request(), clock.nowNanos(), request, delta)
                                    : new Op.Register(message.request(), clock.nowNanos()));
                case Event.Signal(var signal) -> onRaftEvent(signal, network);
                case Event.EndOfInput() -> {}
            }
        }

        private void onRaftEvent(RaftEvent<Op> event, Network<Msg> network) {
            switch (event) {
                case RaftEvent.Committed(var index, var term, var op, var here) -> {
                    var reply = apply(index, op);
                    if (here) {
                        reply.ifPresentOrElse(
                                payload -> network.reply(op.client(), payload),
                                () -> network.reply(op.client(), ErrorCode.ABORT, "the session refused the request"));
                    }
                }
                case RaftEvent.ProposalFailed<Op> failed ->
                    network.reply(failed.entry().client(), raft.code(failed), failed.reason());
                case RaftEvent.ProposalUnknown(var op, var why) -> network.reply(op.client(), ErrorCode.TIMEOUT, why);
                case RaftEvent.SnapshotRequested(var index) -> {
                    var stored = sessions.toBytes();
                    var state = ByteBuffer.allocate(8 + stored.length);
                    raft.snapshot(index, state.putLong(total).put(stored).array());
                }
                case RaftEvent.RestoreSnapshot(var index, var term, var bytes) -> {
                    total = ByteBuffer.wrap(bytes).getLong();
                    sessions = Sessions.restore(Arrays.copyOfRange(bytes, 8, bytes.length), new Totals());
                }
                case RaftEvent.LeaderChanged(var role, var term, var leader) -> clock.leaderKnown(leader.isPresent());
                case RaftEvent.MembershipChanged<?> ignored -> {}
            }
            clock.catchUp(sessions.timeNanos());
        }

        private Optional<Msg> apply(long index, Op op) {
            return switch (op) {
                case Op.Register register -> {
                    sessions.advanceTo(register.timeNanos());
                    boolean isOpen = sessions.register(index).isEmpty();
                    yield isOpen ? Optional.of(new Msg.Registered(index)) : Optional.empty();
                }
                case Op.Add add -> {
                    sessions.advanceTo(add.timeNanos());
                    yield switch (sessions.apply(add.request(), () -> total += add.delta())) {
                        case SessionOutcome.Applied<Long>(var answer) -> Optional.of(new Msg.Total(answer));
                        case SessionOutcome.Repeated<Long>(var answer) -> Optional.of(new Msg.Total(answer));
                        default -> Optional.empty(); // see the table below
                    };
                }
            };
        }
    }

    @Test
    void requestThatIsSentAgainThroughAnotherNodeIsAppliedOnce() {
        Simulation.<Msg, RaftEvent<Op>>of(Msg.class, SessionCounter::new)
                .faults(FaultPlan.NONE)
                .run(1, run -> run.after(Duration.ofSeconds(1), () -> addTwice(run)));
    }

    private static void addTwice(SimulationRun<Msg> run) {
        var client = run.client();
        var total = client.call("n0", new Msg.Register(), TIMEOUT).then(registered -> {
            long session = ((Msg.Registered) registered.orThrow()).session();
            var add = new Msg.Add(new SessionRequest(session, 1, 0), 5);
            var next = new Msg.Add(new SessionRequest(session, 2, 1), 1);
            return client.call("n0", add, TIMEOUT)
                    .then(first -> client.call("n1", add, TIMEOUT))
                    .then(repeated -> client.call("n2", next, TIMEOUT));
        });
        run.check(() -> assertThat(total.outcome().orThrow()).isEqualTo(new Msg.Total(6)));
    }
}
