package dev.gyre.raft;

import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Output;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.RaftCore;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.storage.GroupIdentity;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.RaftWire.Here;
import dev.gyre.raft.wire.RaftWire.Identified;
import dev.gyre.raft.wire.RaftWire.OfLeader;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeat;
import dev.gyre.raft.wire.RaftWire.RaftPreVote;
import dev.gyre.raft.wire.RaftWire.RaftPreVoteReply;
import dev.gyre.raft.wire.RaftWire.RaftTimeoutNow;
import dev.gyre.raft.wire.RaftWire.RaftVote;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a group from others of its name, and lets no node vote that has lost its log: it stands before the core, and keeps back what is not for it.
 *
 * <p><b>Two groups of one name.</b> When most nodes start on empty folders, they begin a new group, and nothing in its terms and indices tells it from that of a node which was away. So the first leader
 * draws a number. It stands in each log before the first entry, and in what is asked of others; and a node takes nothing from a group of another number. The number is certain once an entry is committed:
 * before that the first leader may have been alone with it, and the next one draws another. Groups that are older than numbers have 0, which nobody draws, so that nothing has to be agreed on while
 * their nodes are upgraded. Nodes of older releases tell no number, and are believed.
 *
 * <p><b>Nodes without their past</b> are silent until the others have told what there is: see {@link EmptyLogInquiry}.
 *
 * <p>A group in memory begins anew whenever most of its nodes do, and has no number.
 */
final class GroupIdentityCheck {
    private static final Logger log = LoggerFactory.getLogger(GroupIdentityCheck.class);

    /** The nodes of a cluster are not started at the same moment: so many election timeouts a group waits for the last ones before it begins. */
    private static final int PATIENCE_TIMEOUTS = 3;

    /** Exact in any JSON library. */
    private static final long NUMBERS = 1L << 53;

    private final GroupMultiplexer part;
    private final RaftOptions<?> options;
    private final LogWriter<?> disk;
    private final BiConsumer<String, RaftWire.OfGroup> toCore;
    private @Nullable RaftCore<?> core;
    private GroupIdentity own = GroupIdentity.NONE;
    private boolean isCertain = true;
    private @Nullable Long id;
    private Optional<EmptyLogInquiry> arrival = Optional.empty();
    private String problem = "";
    /** Who is in another group of this name; empty if nobody is known to be. */
    private String stranger = "";

    /** @param toCore takes a message, and who sent it, that was kept back */
    GroupIdentityCheck(
            GroupMultiplexer part,
            RaftOptions<?> options,
            LogWriter<?> disk,
            BiConsumer<String, RaftWire.OfGroup> toCore) {
        this.part = part;
        this.options = options;
        this.disk = disk;
        this.toCore = toCore;
    }

    /** The log was read. */
    void begin(RaftCore<?> newCore, PersistedState<?> state, LogStorage<?> storage) {
        core = newCore;
        if (!options.durability().isDurable()) {
            return;
        }
        boolean hasLog = state.snapshot().last().index() > 0 || !state.entries().isEmpty();
        var stored = storage.identity();
        if (!newCore.status().last().isAtLeastAsUpToDateAs(stored.learnsUpTo())
                && stored.learnsUpTo().isAtLeastAsUpToDateAs(newCore.lacksUpTo())) {
            newCore.lacksUpTo(stored.learnsUpTo());
        }
        boolean isWhole = storage.damages().isEmpty();
        boolean isNamed = stored.namesGroup();
        take(stored, stored.isCertain() || (hasLog && isWhole && !isNamed));
        var first = state.snapshot().membership();
        boolean isNew = !hasLog && isWhole && !isNamed && state.hardState().equals(HardState.INITIAL);
        // what an admitting group does instead is told in GroupBootstrapOrJoin
        if (isNew
                && !options.isAdmitting()
                && first.isVoter(self())
                && first.electorate().size() > 1) {
            long patience = PATIENCE_TIMEOUTS * options.settings().timing().electionTimeoutMaxNanos();
            arrival = Optional.of(new EmptyLogInquiry(self(), first, part.node().nowNanos() + patience));
        }
    }

    private void take(GroupIdentity identity, boolean certain) {
        own = identity;
        isCertain = certain;
        id = certain ? Long.valueOf(own.number()) : own.number() == 0 ? null : Long.valueOf(-own.number());
    }

    private void become(GroupIdentity identity) {
        take(identity, identity.isCertain());
        disk.identify(identity);
    }

    private String self() {
        return part.node().nodeId();
    }

    /** What stands in messages: see {@link Identified}. */
    @Nullable Long id() {
        return id;
    }

    /** Up to where others may count on entries that are not here. */
    Position lacksUpTo() {
        return core == null ? Position.START : core.lacksUpTo();
    }

    /** What an operator has to look after. */
    List<String> problems() {
        var problems = new ArrayList<String>();
        if (!problem.isEmpty()) {
            problems.add(problem);
        }
        if (lacksUpTo().index() > 0) {
            problems.add(
                    self() + " lacks entries that it had, up to " + lacksUpTo()
                            + ". It takes them from the others, and neither leads nor helps one to lead that has less. If they do not come, start the nodes that are down");
        }
        return problems;
    }

    /** Adds to an answer what a node needs that has lost its log. */
    RaftWire.OfGroup complete(String to, RaftWire.OfGroup message) {
        if (!(message instanceof RaftPreVoteReply(var group, long term, boolean granted, var none, var of))) {
            return message;
        }
        var status = Objects.requireNonNull(core).status();
        var last = lacksUpTo().index() > 0 ? lacksUpTo() : status.last();
        return new RaftPreVoteReply(
                group, term, granted, new Here(last, status.membership().isVoter(to)), of);
    }

    /** The core has made a step; called before anything of it is sent or written. */
    void stepped(Output<?> output) {
        if (isCertain) {
            return;
        }
        boolean begins = own.number() == 0
                && output.write()
                        .filter(write -> !write.entries().isEmpty()
                                && write.entries().getFirst().index() == 1)
                        .isPresent();
        if (begins && Objects.requireNonNull(core).status().leadership().role() == RoleName.LEADER) {
            arrival = Optional.empty();
            become(own.of(1 + part.node().random().nextLong(NUMBERS - 1), false));
        }
        if (!output.committed().isEmpty() || output.restore().isPresent()) {
            become(own.of(own.number(), true));
        }
    }

    /** Whether a message is for the core. */
    boolean admits(String src, RaftWire.OfGroup message) {
        if (!(message instanceof Identified told)) {
            return arrival.isEmpty() || !(message instanceof RaftTimeoutNow); // which is meant for what it was before
        }
        var number = told.id();
        if (arrival.isEmpty()) {
            return isOurs(src, told, number);
        }
        if (told instanceof OfLeader && (number == null || number < 0)) {
            arrival = Optional.empty(); // nothing is committed yet: it is there from the beginning
            problem = "";
            return isOurs(src, told, number);
        }
        if (number != null && number >= 0 && problem.isEmpty()) {
            problem = src + " has a log of this group, and " + self()
                    + " has none: it learns what there is, and votes when it has caught up. For that all of the others have to answer, as each may count on a vote that it gave: start those that are down, or take "
                    + self()
                    + " out of the members and in again. If most have lost their logs, stop them, and give them back the folders that they had";
            log.warn("{} {}: {}", self(), options.group(), problem);
        }
        if (told instanceof RaftPreVoteReply answer) {
            answered(src, answer, arrival.get());
            return false;
        }
        if (told instanceof OfLeader && number != null && arrival.get().isNewTo(src, number)) {
            learn(src, new GroupIdentity(number, true, Position.START, told.term()));
            return true;
        }
        if (told instanceof RaftPreVote && number == null && !problem.isEmpty()) {
            // it has no log either, and waits for all to answer
            part.send(src, new RaftPreVoteReply(options.group(), 0, false, null, null));
        }
        return problem.isEmpty();
    }

    private void answered(String src, RaftPreVoteReply answer, EmptyLogInquiry here) {
        here.answered(src, answer);
        if (problem.isEmpty()) {
            here.toBegin(part.node().nowNanos()).forEach(toCore);
        } else if (answer.id() != null) {
            here.toLearn(Math.abs(answer.id())).ifPresent(identity -> learn(src, identity));
        }
    }

    private void learn(String src, GroupIdentity identity) {
        arrival = Optional.empty();
        problem = "";
        become(identity);
        if (identity.learnsUpTo().index() > 0) {
            Objects.requireNonNull(core).lacksUpTo(identity.learnsUpTo());
        }
        log.info("{} {}: learns all up to {}, and votes then", self(), options.group(), identity.learnsUpTo());
        // moves the core to the latest term in which it may have voted
        toCore.accept(src, new RaftPreVoteReply(options.group(), identity.forgottenTerm(), false, null, null));
    }

    private boolean isOurs(String src, Identified told, @Nullable Long number) {
        if (told instanceof RaftVote vote && vote.term() <= own.forgottenTerm()) {
            return false;
        }
        boolean isLeaders = told instanceof OfLeader;
        if (src.equals(stranger) && (number == null || Math.abs(number) == own.number())) {
            stranger = "";
            problem = "";
        }
        if (number == null || !options.durability().isDurable() || (number < 0 && !isLeaders)) {
            return true;
        }
        long other = Math.abs(number);
        if (other == own.number()) {
            return true;
        }
        // A node that followed this leader with a release that is older than numbers has acknowledged entries.
        boolean isKnownThere = own.number() == 0 && told instanceof RaftHeartbeat beat && beat.commit() > 0;
        if (!isCertain || isKnownThere) {
            if (isLeaders) {
                become(own.of(other, false));
            }
            return true;
        }
        stranger(src, other);
        return false;
    }

    private void stranger(String src, long other) {
        if (!problem.isEmpty()) {
            return; // others of that group are no news
        }
        stranger = src;
        problem = src + " is in ANOTHER GROUP of this name: number " + Long.toHexString(other) + ", and the log of "
                + self() + " is of " + Long.toHexString(own.number())
                + ". Nothing is taken from it. Most nodes were probably started on empty folders while others were away, and began anew. To go on with what "
                + self()
                + " has, stop the others, and give them back the folders that they had; to go on with what they have, start "
                + self() + " on an empty folder";
        log.error("{} {}: {}", self(), options.group(), problem);
    }
}
