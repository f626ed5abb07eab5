package dev.gyre.raft;

import dev.gyre.core.Storage;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Write;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.raft.storage.GroupIdentity;
import dev.gyre.raft.storage.Journal;
import dev.gyre.raft.storage.RaftLog;
import dev.gyre.raft.storage.RaftLogSettings;
import dev.gyre.raft.storage.Roster;
import java.util.List;
import java.util.Optional;

/**
 * Begins a new group with the log of one node, when most nodes of the old one are lost for good. It has what that log has: what only the lost nodes had is lost, though clients may have been told that it
 * is stored. The new group has another number, so that no node of the old one can join it with its log.
 */
public final class RaftRecovery {
    private RaftRecovery() {}

    /**
     * Adds to a log that its node is the only member from now on. The node starts from it as ever, and takes in others by {@link RaftService#changeMembership}.
     *
     * @param files of the node, which does not run; their syncs are done when they return
     * @param owner whose the log is, as {@link dev.gyre.raft.storage.RaftLogReader#owner} tells: the group, and behind a slash the node
     * @param number of the new group, drawn by chance: above 0, and below 2<sup>53</sup>
     * @throws dev.gyre.core.StorageException when a node would refuse the log
     */
    public static void begin(Storage files, String group, String owner, long number) {
        var node = owner.substring(owner.lastIndexOf('/') + 1);
        var log = RaftLog.open(
                Journal.unused(files).of(group), // which puts back what a crash took from the log
                RaftLogSettings.of(owner, Membership.NONE),
                EntryCodec.bytes());
        var closed = log.recovered().then(found -> {
            add(log, found.orThrow(), Membership.of(List.of(node)), number);
            return log.close();
        });
        if (!closed.isDone()) {
            throw new IllegalArgumentException("syncs of these files are not done when they return");
        }
    }

    private static void add(RaftLog<byte[]> log, PersistedState<byte[]> state, Membership members, long number) {
        long last = state.snapshot().last().index() + state.entries().size();
        long term = state.hardState().term() + 1;
        log.identify(new GroupIdentity(number, true, Position.START, 0));
        log.writeRoster(Roster.NONE);
        log.write(new Write<>(
                1,
                Optional.of(new HardState(term, HardState.NO_VOTE)),
                Optional.empty(),
                Optional.empty(),
                0,
                List.of(new Entry.Configuration<>(last + 1, term, members))));
    }
}
