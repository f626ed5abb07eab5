package dev.gyre.raft.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Promise;
import dev.gyre.raft.FakeNode;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Status;
import dev.gyre.raft.shared.FoundingRule;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.storage.MemoryLog;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire.RaftAdmit;
import dev.gyre.raft.wire.RaftWire.RaftKnown;
import dev.gyre.raft.wire.RaftWire.RaftSeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The join protocol of {@code n0}, which has no log. */
class JoinProtocolTest {
    private final FakeNode node = new FakeNode("n0");
    private final Membership founders = Membership.of(node.nodeIds());
    private final List<PersistedState<Proposal<byte[]>>> started = new ArrayList<>();
    private final JoinProtocol<byte[]> join = new JoinProtocol<>(
            node,
            node.withGroups(1).loop(),
            RaftOptions.of(EntryCodec.bytes()).admitting(),
            founders,
            true,
            FoundingRule.Majority::new,
            new Replica(),
            MemoryLog::new);
    private long incarnation;

    /** A replica that only records its start. */
    private final class Replica implements JoiningReplica<byte[]> {
        @Override
        public boolean wasRemoved(String node) {
            return false;
        }

        @Override
        public void start(LogStorage<Proposal<byte[]>> storage, PersistedState<Proposal<byte[]>> state) {
            started.add(state);
        }

        @Override
        public boolean isRunning() {
            return false;
        }

        @Override
        public Status coreStatus() {
            throw new IllegalStateException();
        }

        @Override
        public Set<String> knownMembers() {
            throw new IllegalStateException();
        }

        @Override
        public Promise<Membership> changeMembership(Membership target) {
            throw new IllegalStateException();
        }

        @Override
        public OptionalLong renewLearner(String learner) {
            throw new IllegalStateException();
        }
    }

    @BeforeEach
    void seek() {
        join.start(false, Runnable::run);
        node.run(Duration.ZERO);
        incarnation = ((RaftSeek) node.takeMessages().getFirst()).life();
    }

    @Test
    void majorityWithoutLogsFoundsTheGroupAfterATimeout() {
        join.receive("n1", new RaftSeek("raft", 1, false));
        node.run(Duration.ofSeconds(2));
        assertThat(started).isEmpty();

        node.run(Duration.ofSeconds(2));

        assertThat(started).containsExactly(PersistedState.bootstrap(founders));
    }

    @Test
    void nodeOfAnExistingGroupWaitsForItsOwnAdmissionAndStartsWithItsVoteCast() {
        join.receive("n1", new RaftSeek("raft", 1, false));
        join.receive("n2", new RaftKnown("raft", true, List.of()));
        join.receive("n2", new RaftAdmit("raft", incarnation + 1, 4));
        node.run(Duration.ofSeconds(10));
        assertThat(started).isEmpty();

        join.receive("n2", new RaftAdmit("raft", incarnation, 5));

        assertThat(started).extracting(PersistedState::hardState).containsExactly(new HardState(5, "n2"));
    }
}
