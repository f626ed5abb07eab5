package dev.gyre.raft.catalogue;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.node.Placement;
import dev.gyre.raft.shared.FoundingRule;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A further group at this node, in its relation to the catalogue. Two rules keep it from being founded twice:
 *
 * <ul>
 *   <li>A node without a log helps to found the group only while the catalogue, read after the node has started, says that
 *       the group awaits its founding by these very founders.
 *   <li>The service does not learn that it leads a new group until the catalogue has recorded the group's number, which
 *       ends that period. So the record exists before the first command is acknowledged.
 * </ul>
 *
 * <p>Both rules hold across restarts. A group that has served runs without waiting for the catalogue, and reports to it when
 * it can. A node outside the main group has no catalogue, and founds as Raft does.
 *
 * @param <E> the type of the replicated values
 */
final class LocalGroup<E> implements Placement {
    private final String self;
    private final String name;
    private final Optional<List<String>> founders;
    private final Membership configured;
    private final boolean mayCreate;
    private final CatalogueLog log;
    private final CatalogueMembers cluster;
    private final Consumer<RaftEvent<E>> events;
    private final BooleanSupplier hasState;
    private final Runnable onChange;

    private @Nullable RaftService<E> raft;
    private @Nullable Consumer<Membership> open;
    private RaftEvent.@Nullable LeaderChanged<E> withheld;

    /** The initial members, if the catalogue has supplied them in this run. */
    private Optional<Membership> placedWith = Optional.empty();

    private boolean hasRead;
    private boolean hasHeardLeader;
    private boolean hasServed;

    /**
     * The program's statement about a group.
     *
     * @param founders the founders that it has named
     * @param configured the initial members at a node outside the main group
     * @param mayCreate whether the group is to be created if the catalogue lacks it
     */
    record Declaration(String name, Optional<List<String>> founders, Membership configured, boolean mayCreate) {}

    /**
     * @param hasState see {@link Catalogue#add}
     * @param onChange runs when there may be work for {@link #step}
     */
    LocalGroup(
            String self,
            Declaration declaration,
            CatalogueLog log,
            CatalogueMembers cluster,
            Consumer<RaftEvent<E>> events,
            BooleanSupplier hasState,
            Runnable onChange) {
        this.self = self;
        this.name = declaration.name();
        this.founders = declaration.founders();
        this.configured = declaration.configured();
        this.mayCreate = declaration.mayCreate();
        this.log = log;
        this.cluster = cluster;
        this.events = events;
        this.hasState = hasState;
        this.onChange = onChange;
    }

    RaftService<E> addTo(RaftGroups<Runnable> groups, RaftOptions<E> options) {
        raft = groups.addPlaced(options, event -> () -> onEvent(event), this);
        return raft;
    }

    private RaftService<E> raft() {
        return Objects.requireNonNull(raft);
    }

    private void onEvent(RaftEvent<E> event) {
        if (event instanceof RaftEvent.Committed) {
            hasServed = true;
            announceElection();
        } else if (event instanceof RaftEvent.LeaderChanged<E> changed) {
            onChange.run();
            withheld = changed.role() == RoleName.LEADER && awaitsRecord() ? changed : null;
            if (withheld != null) {
                return;
            }
        } else if (event instanceof RaftEvent.MembershipChanged) {
            onChange.run();
        }
        events.accept(event);
    }

    private void announceElection() {
        var elected = withheld;
        if (elected != null && !awaitsRecord()) {
            withheld = null;
            events.accept(elected);
        }
    }

    private boolean awaitsRecord() {
        return !hasServed
                && !hasState.getAsBoolean()
                && needsCatalogue()
                && (recordedNumber() == 0 || recordedNumber() != raft().groupNumber());
    }

    private long recordedNumber() {
        return log.state().get(name).map(GroupRecord::number).orElse(0L);
    }

    private boolean needsCatalogue() {
        return placedWith.isPresent() || !cluster.isOutsider();
    }

    /** Returns whether this node leads an empty group that is not the recorded one, and so will never serve. */
    boolean isDuplicate() {
        return withheld != null && log.hasCaughtUp() && recordedNumber() != 0 && raft().isRunning() && awaitsRecord();
    }

    /**
     * Returns whether this node is a recorded member without a log, which has joined on the word of a leader that is gone. That
     * leader's last heartbeat may have outlived all logs of the group.
     */
    boolean isStranded() {
        if (!hasHeardLeader || placedWith.isPresent() || !log.hasCaughtUp() || !raft().isRunning()) {
            return false;
        }
        var core = raft().status().core();
        return core.last().index() == 0
                && core.leadership().leader().isEmpty()
                && log.state()
                        .get(name)
                        .filter(group -> !group.dropped()
                                && !group.awaitsFounding()
                                && group.members().isVoter(self))
                        .isPresent();
    }

    /** Returns the number of the group whose log this node has, or 0 if that is not known. */
    long number() {
        return raft().isRunning() ? raft().groupNumber() : 0;
    }

    @Override
    public void opened() {
        onChange.run();
    }

    /** Returns whether the node has no log of the group, and has yet to learn with which members to begin one. */
    boolean isUnplaced() {
        return open != null;
    }

    @Override
    public void place(Consumer<Membership> opener) {
        open = opener;
        onChange.run();
    }

    /** A node that was removed before the name was used again does not know that its group has been dropped. */
    @Override
    public boolean ignores(String node) {
        return !hasServed
                && placedWith
                        .filter(members -> members.isVoter(self) && !members.isVoter(node))
                        .isPresent()
                && !cluster.voters().contains(node) // a founder may need its answer
                && log.state()
                        .get(name)
                        .filter(group -> !group.kind().isEmpty() && group.awaitsFounding())
                        .isPresent();
    }

    @Override
    public void leaderHeard() {
        hasHeardLeader = true;
        onChange.run();
    }

    @Override
    public FoundingRule rule(FoundingRule usual) {
        var group = log.state().get(name).orElse(null);
        if (placedWith.isEmpty()) {
            // A member on an empty folder takes itself for an outsider until the others have answered it.
            boolean isInformed = log.hasCaughtUp() || !needsCatalogue();
            return isInformed && (group == null || group.awaitsFounding()) ? usual : new FoundingRule.Postponed();
        }
        if (group == null || !group.awaitsFounding() || !group.members().equals(placedWith.get())) {
            return new FoundingRule.Postponed();
        }
        // A group without a kind may be older than its record. Of any other, this run of the node cannot have lost a
        // log.
        return !group.kind().isEmpty() && log.isRecent(name) ? new FoundingRule.Majority() : usual;
    }

    /** Takes the next step, and returns the promise of its end unless there is nothing to wait for. */
    Optional<Promise<?>> step() {
        announceElection();
        if (isUnplaced()) {
            return findPlace();
        }
        return log.hasCaughtUp() && raft().isRunning() ? report() : Optional.empty();
    }

    private Optional<Promise<?>> findPlace() {
        var group = log.state().get(name).orElse(null);
        if (founders.isPresent() && cluster.isOutsider()) {
            openWith(configured);
        } else if (!log.hasCaughtUp() || log.leader().isEmpty()) {
            if (hasHeardLeader) {
                openWith(Membership.NONE);
            }
        } else if (!hasRead) {
            return Optional.of(log.read().map(index -> hasRead = true));
        } else if (group == null) {
            return create(Membership.of(founders.orElseGet(cluster::voters)));
        } else if (!group.dropped()) {
            placedWith = Optional.of(
                    group.members().voters().contains(self)
                            ? Membership.of(group.members().voters())
                            : Membership.NONE);
            openWith(placedWith.get());
        }
        return Optional.empty();
    }

    private void openWith(Membership members) {
        var opener = Objects.requireNonNull(open);
        open = null;
        opener.accept(members);
    }

    private Optional<Promise<?>> create(Membership members) {
        if (mayCreate && members.isVoter(self)) {
            return Optional.of(log.replace(name, Optional.of(GroupRecord.of(name, "", members))));
        }
        if (isUnplaced() && hasHeardLeader) {
            openWith(Membership.NONE);
        }
        return Optional.empty();
    }

    /** Brings the record up to date with the running group. */
    private Optional<Promise<?>> report() {
        var core = raft().status().core();
        var group = log.state().get(name).orElse(null);
        var leader = core.leadership().leader();
        if (leader.isEmpty() || (group != null && group.dropped())) {
            // The other members may have deleted the group that this node was about to join.
            return group == null && core.last().index() == 0 ? placedWith.flatMap(this::create) : Optional.empty();
        }
        if (group != null && group.discarded().contains(self)) {
            return Optional.of(log.replace(name, Optional.of(group.rejoinedBy(self))));
        }
        long number = raft().groupNumber();
        boolean isReporter = leader.get().equals(self) || !log.members().isVoter(leader.get());
        if (!isReporter
                || core.membership().isJoint()
                || core.membership().all().isEmpty()) {
            return Optional.empty();
        }
        var reported = Optional.of((group == null ? GroupRecord.of(name, "", Membership.NONE) : group)
                .reported(number, core.membership()));
        if (group != null && group.number() == number) {
            return reported.get().equals(group) ? Optional.empty() : Optional.of(log.replace(name, reported));
        }
        // A recovery gives a group another number, but a group that has never served cannot replace one that has.
        if (group == null ? !mayCreate : group.number() != 0 && awaitsRecord()) {
            return Optional.empty();
        }
        // The read proves that the number is certain, and that a majority still had the group at this revision.
        long revision = log.state().revision(name);
        return Optional.of(raft().read()
                .then(read -> read instanceof Outcome.Ok && raft().groupNumber() == number
                        ? log.replace(name, revision, reported)
                        : Promise.of(read.map(index -> false))));
    }
}
