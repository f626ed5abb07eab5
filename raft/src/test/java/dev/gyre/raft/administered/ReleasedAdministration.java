package dev.gyre.raft.administered;

import dev.gyre.core.Administration;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RoleName;
import java.util.OptionalLong;
import java.util.TreeSet;

/** Administers a Raft group through the API of release c6f5d1cb, as that release's {@code kv} does. */
record ReleasedAdministration(RaftService<?> raft) implements Administration {
    @Override
    public Promise<Members> members() {
        if (!raft.isRunning() || raft.status().core().leadership().role() != RoleName.LEADER) {
            return Promise.of(unconfirmed());
        }
        var before = raft.status().core();
        var members = new Promise<Members>();
        raft.read().whenDone(read -> {
            var after = raft.status().core();
            boolean isFinal = read instanceof Outcome.Ok
                    && after.leadership().equals(before.leadership())
                    && after.membership().equals(before.membership())
                    && !after.membership().isJoint()
                    && after.commitIndex() >= before.last().index();
            members.complete(
                    isFinal
                            ? new Outcome.Ok<>(new Members(after.membership().voters(), after.commitIndex()))
                            : unconfirmed());
        });
        return members;
    }

    private static Outcome<Members> unconfirmed() {
        return Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "this node cannot confirm the members now"));
    }

    @Override
    public Promise<?> add(String node) {
        var voters = new TreeSet<>(raft.status().core().membership().voters());
        voters.add(node);
        return raft.changeMembership(Membership.of(voters));
    }

    @Override
    public Promise<?> remove(String node) {
        var voters = new TreeSet<>(raft.status().core().membership().voters());
        voters.remove(node);
        return raft.changeMembership(Membership.of(voters));
    }

    @Override
    public OptionalLong progress() {
        if (!raft.isRunning() || raft.lacksUpTo().index() > 0) {
            return OptionalLong.empty();
        }
        var status = raft.status();
        return OptionalLong.of(Math.min(status.appliedIndex(), status.core().durableIndex()));
    }
}
