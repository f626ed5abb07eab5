package dev.gyre.raft.group;

import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.health.Section;
import dev.gyre.core.host.Readiness;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.apply.OwnEntries;
import dev.gyre.raft.apply.Snapshotter;
import dev.gyre.raft.proposal.ProposalRouter;
import dev.gyre.raft.shared.StateBudget;
import dev.gyre.raft.storage.SnapshotReader;
import dev.gyre.raft.wire.OwnEntry;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The operations of a group that the engine of replicated state machines needs, and that applications do not. */
public final class GroupInternals {
    private final Group<?> group;

    public GroupInternals(Group<?> group) {
        this.group = group;
    }

    /** Returns the number that distinguishes the running group from others of the same name, or 0 if it has none. */
    public long number() {
        return group.number();
    }

    /** Returns the size of the largest entry, which the host's limit for messages may have lowered. */
    public int maxEntryBytes() {
        return ProposalRouter.maxEntryBytes(group.options());
    }

    /** Returns why this node cannot serve the group however long it waits, for example because it is not a member. */
    public Optional<Problem> refusal() {
        return group.refusal();
    }

    /** Returns the group's section of the node's health. A node hands over while a watch of applying has stalled there. */
    public Section health() {
        return group.health().section();
    }

    /** Returns the findings of the group without those of its host, which all groups of the node share. */
    public List<Problem> groupFindings() {
        return group.groupFindings();
    }

    /** Returns the group's policy for wrong results, and the problems of that kind. */
    public ResultFindings results() {
        return group.results();
    }

    /** Reports that the group's state machine cannot serve at this node. The node's other groups stay ready. */
    public void notReady(String component, Problem reason) {
        group.health().readiness().machineNotReady(component, reason);
    }

    /** Withdraws the reason that was given to {@link #notReady}. */
    public void ready(String component) {
        group.health().readiness().machineReady(component);
    }

    /**
     * Returns the findings of the host and the last published ones of the group, if the node's thread has stalled and so
     * cannot be asked. Any thread may call this.
     */
    public Optional<List<Problem>> findingsIfBlocked() {
        return group.health().findingsIfBlocked();
    }

    /** Returns whether the node can serve this group, and the last published findings. Any thread may call this.
     *
     * @param hasAllFindings whether to include the findings of the node's other groups
     */
    public Readiness readiness(boolean hasAllFindings) {
        return group.health().current(hasAllFindings);
    }

    /** Makes the problems of the service that uses this group part of the node's health. */
    public void addServiceProblems(Supplier<List<Problem>> problems) {
        group.health().addServiceProblems(problems);
    }

    /**
     * Delivers the log again to a state machine that has been reset, beginning with the snapshot if that is necessary.
     *
     * @param afterIndex the last entry that the state includes, or 0
     * @param first runs after the events that are already queued, and before those that are repeated
     */
    public void redeliver(long afterIndex, Runnable first) {
        group.redeliver(afterIndex, first);
    }

    /** Delivers nothing until the group is stopped, because its state machine could not be opened. */
    public void discardEvents() {
        group.discardEvents();
    }

    /** Lets the group have entries of Gyre's own. Call this while the node is being constructed. */
    public void keep(OwnEntries state) {
        group.snapshotter().include(state);
    }

    /** Proposes such an entry, and returns a promise of its index. */
    public Promise<Long> submit(OwnEntry entry) {
        return group.submitOwn(entry);
    }

    /** Reads a state of the service as it would from a snapshot. Any thread may call this. */
    public Snapshotter.Delivery readState(InputStream in) throws IOException {
        return group.snapshotter().read(in);
    }

    /** Returns the index of the last entry that has changed the state of the service, or 0. */
    public long stateIndex() {
        return group.stateIndex();
    }

    /** Returns whether the service stores its state itself, and so has no snapshots. */
    public boolean isSelfPersisted() {
        return group.isSelfPersisted();
    }

    /** Returns whether a snapshot is being written. */
    public boolean isWritingSnapshot() {
        return group.snapshotter().isWriting();
    }

    /** Asks the service for a snapshot, unless one is being written. */
    public void askForSnapshot() {
        group.askForSnapshot();
    }

    /** Reads the latest snapshot of a running group in the background. An exception of the reader stops the node. */
    public <T> Promise<T> readSnapshot(SnapshotReader<T> reader) {
        return group.readSnapshot(reader);
    }

    /** Stores the state at a graceful stop with an action, whose promise completes when that is durable or has failed. */
    public void storeAtStopBy(Supplier<Promise<?>> action) {
        group.storeAtStopBy(action);
    }

    /** Sets whether this node sends no snapshots and lets the others lead, because its state may be wrong. */
    public void withholdState(boolean isWithheld) {
        group.withholdState(isWithheld);
    }

    /** Keeps the {@link #readiness} up to date even if the host has no probes, because the application can ask for it. */
    public void probeReadiness() {
        group.probeReadiness();
    }

    /** Returns the files of a durable group that has started. */
    public Storage files() {
        return group.files();
    }

    /** Returns the term of the entry at {@link #recoveredIndex}. */
    public long recoveredTerm() {
        return group.recovered().term();
    }

    /** Returns the last entry that the log had when the group started at this node. */
    public long recoveredIndex() {
        return group.recovered().index();
    }

    /** Returns the number of groups that this node runs. */
    public int groupsOfNode() {
        return group.groupsOfNode();
    }

    /** Returns the members that a leader knows to be alive and not draining. */
    public Set<String> willingMembers() {
        return group.willingMembers();
    }

    /** Returns the options in effect, which the node's flags and limits may have changed. */
    public RaftOptions<?> options() {
        return group.options();
    }

    /** Returns the memory budget that the states of the node's groups share. */
    public StateBudget stateBudget() {
        return group.stateBudget();
    }

    /** Returns what this node knows of the programs of the other members. */
    public MemberPrograms programs() {
        return group.programs();
    }

    /** Returns what the group knows of the space on its members' disks. */
    public DiskGuard disk() {
        return group.diskGuard();
    }
}
