package dev.gyre.raft.proposal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.FakeNode;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.apply.Proposer;
import dev.gyre.raft.core.Answer;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.RaftWire.RaftForward;
import dev.gyre.raft.wire.RaftWire.RaftForwardFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProposalRouterTest {
    private static final RaftOptions<String> OPTIONS = RaftOptions.of(new TextCodec());
    private static final long TIMEOUT_NANOS = OPTIONS.proposals().timeout().toNanos();
    private static final Notice.LeadershipChanged NO_LEADER =
            new Notice.LeadershipChanged(RoleName.FOLLOWER, 3, Optional.empty());
    private static final Notice.LeadershipChanged FOLLOWING =
            new Notice.LeadershipChanged(RoleName.FOLLOWER, 3, Optional.of("n0"));
    private static final Notice.LeadershipChanged LEADING =
            new Notice.LeadershipChanged(RoleName.LEADER, 3, Optional.of("n0"));

    private final Member leader = new Member("n0");
    private final Member follower = new Member("n1");

    private static final class TextCodec implements EntryCodec<String> {
        @Override
        public int maxBytes() {
            return 100;
        }

        @Override
        public byte[] encode(String value) {
            return value.getBytes(UTF_8);
        }

        @Override
        public String decode(byte[] bytes) {
            return new String(bytes, UTF_8);
        }
    }

    /** A router with a list in place of its core. */
    private static final class Member implements ProposalRouter.Listener<String> {
        final FakeNode node;
        final ProposalRouter<String> router;
        final List<Proposal<String>> log = new ArrayList<>();
        final List<RaftEvent<String>> outcomes = new ArrayList<>();

        Member(String id) {
            node = new FakeNode(id);
            var shared = node.withGroups(1);
            var admission = new AdmissionControl(OPTIONS, shared.loop(), shared.memoryBudget(), new FakeBacklog());
            router = new ProposalRouter<>(OPTIONS, shared.loop(), admission, node.network()::send, this, 0);
        }

        @Override
        public void reportAhead(Promise<Long> promise, RpcError error) {
            promise.complete(Outcome.of(error));
        }

        void flush(Notice.LeadershipChanged leadership) {
            router.flush(leadership, batch -> {
                log.addAll(batch);
                return new Answer.Accepted(leadership.term(), log.size() - batch.size() + 1, log.size());
            });
        }

        RaftWire onlyMessage() {
            var messages = node.takeMessages();
            assertThat(messages).hasSize(1);
            return messages.getFirst();
        }

        @Override
        public void report(RaftEvent<String> outcome) {
            outcomes.add(outcome);
        }

        @Override
        public void reportAhead(RaftEvent<String> outcome) {
            outcomes.add(outcome);
        }

        @Override
        public void applied(long proposedNanos) {}
    }

    private RaftForward forward(String value) {
        follower.router.propose(value, Proposer.BY_EVENTS);
        follower.flush(FOLLOWING);
        return (RaftForward) follower.onlyMessage();
    }

    @Test
    void resentProposalIsAppendedOnceAndClaimedOnceByItsOrigin() {
        leader.router.noticed(LEADING);
        leader.router.receiveForward("n1", forward("a"), LEADING);
        follower.router.resend(FOLLOWING, TIMEOUT_NANOS / 2);
        leader.router.receiveForward("n1", (RaftForward) follower.onlyMessage(), LEADING);

        leader.flush(LEADING);

        assertThat(leader.log).extracting(Proposal::value).containsExactly("a");
        assertThat(leader.router.claim(leader.log.getFirst())).isNull();
        assertThat(follower.router.claim(leader.log.getFirst())).isNotNull();
        assertThat(follower.router.claim(leader.log.getFirst())).isNull();
    }

    @Test
    void leaderThatStepsDownRejectsWhatItHasNotAppended() {
        leader.router.noticed(LEADING);
        leader.router.receiveForward("n1", forward("a"), LEADING);

        leader.router.noticed(NO_LEADER);
        follower.router.receiveFailure((RaftForwardFailed) leader.onlyMessage());

        assertThat(follower.outcomes)
                .containsExactly(new RaftEvent.ProposalFailed<>("a", "n0 is no longer the leader"));
    }

    @Test
    void timeoutFailsAQueuedProposalButLeavesAForwardedOneUnknown() {
        forward("forwarded");
        follower.router.propose("queued", Proposer.BY_EVENTS);
        follower.flush(NO_LEADER);

        follower.router.expire(TIMEOUT_NANOS - 1, RoleName.FOLLOWER);
        assertThat(follower.outcomes).isEmpty();
        follower.router.expire(TIMEOUT_NANOS, RoleName.FOLLOWER);

        assertThat(follower.outcomes)
                .hasExactlyElementsOfTypes(RaftEvent.ProposalUnknown.class, RaftEvent.ProposalFailed.class);
        assertThat(follower.router.queuedCount()).isZero();
    }

    private Promise<Long> submit(String value) {
        var promise = new Promise<Long>();
        follower.router.propose(value, new Proposer.ByPromise(promise));
        return promise;
    }

    @Test
    void promiseReceivesTheErrorInPlaceOfAnEvent() {
        var tooLarge = submit("x".repeat(101));
        var superseded = submit("superseded");
        follower.flush(FOLLOWING);
        follower.router.termReached(4);
        var forwarded = submit("forwarded");
        follower.flush(FOLLOWING);
        var queued = submit("queued");
        follower.router.expire(TIMEOUT_NANOS, RoleName.FOLLOWER);

        assertThat(List.of(tooLarge, superseded, forwarded, queued))
                .map(promise -> catchThrowableOfType(RpcError.class, promise.outcome()::orThrow)
                        .code())
                .containsExactly(
                        ErrorCode.MALFORMED_REQUEST,
                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                        ErrorCode.TIMEOUT,
                        ErrorCode.TEMPORARILY_UNAVAILABLE);
        assertThat(follower.outcomes).isEmpty();
    }

    @Test
    void forwardedProposalFailsWhenTheLogReachesALaterTermWithoutIt() {
        forward("a");

        follower.router.termReached(3);
        assertThat(follower.outcomes).isEmpty();
        follower.router.termReached(4);

        assertThat(follower.outcomes).hasExactlyElementsOfTypes(RaftEvent.ProposalFailed.class);
    }

    @Test
    void forwardedProposalIsUnknownIfASnapshotMayIncludeIt() {
        forward("a");

        follower.router.snapshotReached(4);

        assertThat(follower.outcomes).hasExactlyElementsOfTypes(RaftEvent.ProposalUnknown.class);
    }
}
