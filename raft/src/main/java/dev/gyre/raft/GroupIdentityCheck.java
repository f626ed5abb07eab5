package dev.gyre.raft;

import dev.gyre.core.NodeContext;
import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Output;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.RaftCore;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.storage.GroupIdentity;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.RaftWire.Identified;
import dev.gyre.raft.wire.RaftWire.OfLeader;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeat;
import dev.gyre.raft.wire.RaftWire.RaftVote;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a group from others of the same name, and keeps their messages away from the core.
 *
 * <p>When most nodes start on empty folders, they found a new group, and its terms and indices do not distinguish it
 * from the group of a node that was away. So the first leader draws a random number. It is stored in each log before the
 * first entry and sent with each request. The number is certain once an entry is committed; before that, the first
 * leader may have been the only one to know it, and the next leader draws another.
 *
 * <p>Groups from releases without numbers have the number 0, which is never drawn, so nothing has to be agreed on during
 * an upgrade. Nodes of such releases send no number and are believed. A group in memory has no number either.
 */
final class GroupIdentityCheck {
    private static final Logger log = LoggerFactory.getLogger(GroupIdentityCheck.class);

    /** Exact in any JSON library. */
    private static final long NUMBERS = 1L << 53;

    private final NodeContext<?, ?> node;
    private final RaftOptions<?> options;
    private final RaftCore<?> core;
    private final Consumer<GroupIdentity> storage;
    private GroupIdentity own = GroupIdentity.NONE;
    private boolean isCertain = true;
    private @Nullable Long id;
    private String problem = "";

    /** A node that is in another group of this name; empty if none is known. */
    private String stranger = "";

    /** @param storage writes an identity to the log */
    GroupIdentityCheck(
            NodeContext<?, ?> node, RaftOptions<?> options, RaftCore<?> core, Consumer<GroupIdentity> storage) {
        this.node = node;
        this.options = options;
        this.core = core;
        this.storage = storage;
    }

    /** Takes the identity from the log, and returns whether a durable log has no trace of any group. */
    boolean begin(PersistedState<?> state, LogStorage<?> stored) {
        if (!options.durability().isDurable()) {
            return false;
        }
        boolean hasLog = state.snapshot().last().index() > 0 || !state.entries().isEmpty();
        var identity = stored.identity();
        if (!core.status().last().isAtLeastAsUpToDateAs(identity.learnsUpTo())
                && identity.learnsUpTo().isAtLeastAsUpToDateAs(core.lacksUpTo())) {
            core.lacksUpTo(identity.learnsUpTo());
        }
        boolean isWhole = stored.damages().isEmpty();
        boolean isNamed = identity.namesGroup();
        take(identity, identity.isCertain() || (hasLog && isWhole && !isNamed));
        return !hasLog && isWhole && !isNamed && state.hardState().equals(HardState.INITIAL);
    }

    private void take(GroupIdentity identity, boolean certain) {
        own = identity;
        isCertain = certain;
        id = certain ? Long.valueOf(own.number()) : own.number() == 0 ? null : Long.valueOf(-own.number());
    }

    private void become(GroupIdentity identity) {
        take(identity, identity.isCertain());
        storage.accept(identity);
    }

    /** Adopts what an {@link Inquiry} has found. */
    void learn(GroupIdentity identity) {
        become(identity);
        if (!identity.learnsUpTo().equals(Position.START)) {
            core.lacksUpTo(identity.learnsUpTo());
        }
    }

    /** Returns the number to put into messages: see {@link Identified}. */
    @Nullable Long id() {
        return id;
    }

    /** Returns whether another node's number may be that of this node's durable group. */
    boolean mayBeOwn(@Nullable Long number) {
        return number != null && options.durability().isDurable() && (id == null || Math.abs(number) == own.number());
    }

    /** Returns whether a message has this group's number, as far as this node has one to compare. */
    boolean isShownBy(Identified message) {
        var number = message.id();
        return !isCertain || own.number() == 0 || (number != null && Math.abs(number) == own.number());
    }

    /** Returns what an operator has to do because another group of this name exists. */
    Optional<String> problem() {
        return problem.isEmpty() ? Optional.empty() : Optional.of(problem);
    }

    /** Follows a step of the core. To be called before anything of that step is sent or written. */
    void stepped(Output<?> output) {
        if (isCertain) {
            return;
        }
        boolean begins = own.number() == 0
                && output.write()
                        .filter(write -> !write.entries().isEmpty()
                                && write.entries().getFirst().index() == 1)
                        .isPresent();
        if (begins && core.status().leadership().role() == RoleName.LEADER) {
            become(own.of(1 + node.random().nextLong(NUMBERS - 1), false));
        }
        if (!output.committed().isEmpty() || output.restore().isPresent()) {
            become(own.of(own.number(), true));
        }
    }

    /** Returns whether a message belongs to this group, and adopts the number of a leader if the own is not certain. */
    boolean admits(String src, RaftWire.OfGroup message) {
        if (!(message instanceof Identified told)) {
            return true;
        }
        if (told instanceof RaftVote vote && vote.term() <= own.forgottenTerm()) {
            return false;
        }
        var number = told.id();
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

    /** Reports a non-member that leads another group of this name: that group counts this node as a member. */
    void refused(String src, RaftWire.OfGroup message) {
        if (message instanceof OfLeader told && !isShownBy(told)) {
            Optional.ofNullable(told.id()).ifPresent(number -> stranger(src, Math.abs(number)));
        }
    }

    private void stranger(String src, long other) {
        if (!problem.isEmpty()) {
            return;
        }
        var self = node.nodeId();
        stranger = src;
        problem = src + " is in ANOTHER GROUP of this name: its number is " + Long.toHexString(other)
                + ", but the log of " + self + " has " + Long.toHexString(own.number())
                + ". The two ignore each other. Probably some nodes were started on empty folders and founded a new"
                + " group. To keep the data of " + self + ", stop the others and restore their folders. To keep theirs,"
                + " start " + self + " on an empty folder";
        log.error("{} {}: {}", self, options.group(), problem);
    }
}
