package dev.gyre.bench.bugs.reconfig;

import dev.gyre.bench.bugs.reconfig.Msg.Entry;
import dev.gyre.bench.bugs.reconfig.Msg.Snapshot;
import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.NodeContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's term, vote, snapshot and later entries, which are kept on disk, and its commit index. The voters are those
 * of the latest entry that names any, whether or not it is committed (thesis §4.1).
 */
final class RaftLog {
    private static final String NOBODY = "";

    /** The number of committed entries after which a snapshot replaces them. It is small because runs are short. */
    private static final int SNAPSHOT_INTERVAL = 16;

    /** The new term and vote, possibly a new snapshot, and the entries that replace those after {@code keptIndex}. */
    record Change(long term, String vote, @Nullable Snapshot snapshot, int keptIndex, List<Entry> entries) {}

    private final List<Entry> entries = new ArrayList<>();
    private final PlantedBug<ReconfigBug> bug;
    private final Registers registers;
    private final Journal<Change> journal;
    private Snapshot snapshot;
    private long term;
    private String vote = NOBODY;
    private int commitIndex;

    /** The voters that a bug keeps in force until an entry or a leader's snapshot names others. */
    private @Nullable List<String> staleVoters;

    RaftLog(NodeContext<?, ?> node, PlantedBug<ReconfigBug> bug, Registers registers) {
        this.bug = bug;
        this.registers = registers;
        snapshot = new Snapshot(0, 0, node.nodeIds(), new TreeMap<>());
        journal = new Journal<>(node.storage(), "raft", Change.class, Journal.Flaw.NONE, this::load);
        restoreSnapshot();
    }

    long term() {
        return term;
    }

    Snapshot snapshot() {
        return snapshot;
    }

    int commitIndex() {
        return commitIndex;
    }

    int lastIndex() {
        return snapshot.index() + entries.size();
    }

    /** Returns the term of an entry, which must not precede the snapshot's last. */
    long termAt(int index) {
        return index == snapshot.index() ? snapshot.term() : entryAt(index).term();
    }

    /** Returns whether the log has, or has discarded, a certain entry of the current leader. */
    boolean matches(int index, long entryTerm) {
        return index <= commitIndex || (index <= lastIndex() && termAt(index) == entryTerm);
    }

    /** Returns up to {@code max} entries that follow an index. */
    List<Entry> entriesAfter(int index, int max) {
        int start = index - snapshot.index();
        return List.copyOf(entries.subList(start, Math.min(entries.size(), start + max)));
    }

    List<String> voters() {
        return staleVoters != null ? staleVoters : votersAt(lastIndex());
    }

    List<String> committedVoters() {
        return votersAt(commitIndex);
    }

    boolean isMajority(Collection<String> nodes) {
        var voters = voters();
        return voters.stream().filter(nodes::contains).count() > voters.size() / 2;
    }

    boolean mayVoteFor(String candidate) {
        return vote.equals(NOBODY) || vote.equals(candidate);
    }

    void enterTerm(long newTerm) {
        store(new Change(newTerm, NOBODY, null, lastIndex(), List.of()));
    }

    void voteFor(String candidate, long inTerm) {
        store(new Change(inTerm, candidate, null, lastIndex(), List.of()));
    }

    void append(Entry entry) {
        store(new Change(term, vote, null, lastIndex(), List.of(entry)));
    }

    /** Adds a leader's entries after an index at which the logs match, and drops those that conflict with them. */
    void merge(int previousIndex, List<Entry> received) {
        for (int i = 0; i < received.size(); i++) {
            if (!matches(previousIndex + i + 1, received.get(i).term())) {
                if (bug.is(ReconfigExtraBug.TRUNCATED_VOTERS_KEPT) && !voters().equals(votersAt(previousIndex + i))) {
                    staleVoters = voters();
                }
                store(new Change(term, vote, null, previousIndex + i, received.subList(i, received.size())));
                return;
            }
        }
    }

    /** Replaces the log by a leader's snapshot, unless it has the entries that the snapshot covers. */
    void install(Snapshot received) {
        boolean ignoresMatch = received.index() > commitIndex && bug.is(ReconfigExtraBug.MATCHING_SNAPSHOT_INSTALLED);
        if (matches(received.index(), received.term()) && !ignoresMatch) {
            commit(received.index());
            return;
        }
        var voters = bug.is(ReconfigBug.SNAPSHOT_VOTERS_IGNORED)
                ? votersAt(Math.min(received.index(), lastIndex()))
                : received.voters();
        var installed = new Snapshot(received.index(), received.term(), voters, received.values());
        store(new Change(term, vote, installed, installed.index(), List.of()));
        restoreSnapshot();
    }

    /** Commits and applies the entries up to an index, and compacts the log when that is due. */
    void commit(int index) {
        while (commitIndex < index) {
            commitIndex++;
            registers.apply(commitIndex, entryAt(commitIndex));
        }
        if (commitIndex - snapshot.index() >= SNAPSHOT_INTERVAL) {
            var taken = new Snapshot(commitIndex, termAt(commitIndex), committedVoters(), registers.copy());
            store(new Change(term, vote, taken, commitIndex, entriesAfter(commitIndex, entries.size())));
        }
    }

    /** Runs an action once all changes so far are durable. */
    void whenDurable(Runnable action) {
        journal.whenDurable(action);
    }

    private Entry entryAt(int index) {
        return entries.get(index - snapshot.index() - 1);
    }

    private List<String> votersAt(int index) {
        for (int i = index; i > snapshot.index(); i--) {
            var voters = entryAt(i).voters();
            if (voters != null) {
                return voters;
            }
        }
        return snapshot.voters();
    }

    private void restoreSnapshot() {
        commitIndex = snapshot.index();
        staleVoters = null;
        registers.restore(snapshot);
    }

    private void store(Change change) {
        load(change);
        journal.append(change);
    }

    private void load(Change change) {
        term = change.term();
        vote = change.vote();
        snapshot = Objects.requireNonNullElse(change.snapshot(), snapshot);
        entries.subList(change.keptIndex() - snapshot.index(), entries.size()).clear();
        entries.addAll(change.entries());
        if (staleVoters != null && change.entries().stream().anyMatch(entry -> entry.voters() != null)) {
            staleVoters = null;
        }
    }
}
