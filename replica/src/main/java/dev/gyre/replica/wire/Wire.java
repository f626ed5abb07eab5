package dev.gyre.replica.wire;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.gyre.core.RefusesUnknownFields;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.codec.CompactForm;
import dev.gyre.core.codec.Components;
import dev.gyre.core.loop.Envelope;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.engine.Control;
import dev.gyre.raft.session.SessionRequest;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.ReplicaProtocol;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The messages between Java clients and members, and among members. Any member serves every request, and forwards to
 * the leader what it has to. All requests of clients can safely be repeated, at any member.
 */
@Requires(Role.MEMBER)
public sealed interface Wire extends Envelope {
    /** The name under which requests address the main group of a node. */
    String MAIN = "";

    /** A message that expects a reply. */
    sealed interface Request extends Wire {
        /** Returns the name of the group that is to serve it. */
        String group();

        /** Returns this request as sent by an {@link Owner}, which matters only to sessions. */
        default Request from(long owner) {
            return this;
        }
    }

    /** A request that opens, uses or closes a session. */
    sealed interface OfSession extends Request {
        /** Returns the {@link Owner} for which a member forwards the request. A value from a client is overwritten. */
        @Nullable Long sender();

        /** Returns the sender, or {@link Owner#NONE}. */
        default long owner() {
            return Objects.requireNonNullElse(sender(), Owner.NONE);
        }

        @Override
        default OfSession from(long owner) {
            Long sender = owner == Owner.NONE ? null : owner;
            return switch (this) {
                case Open open -> new Open(open.group, sender);
                case Close close -> new Close(close.group, close.session, sender);
                case Submit submit ->
                    new Submit(
                            submit.group,
                            submit.session,
                            submit.first,
                            submit.acknowledged,
                            submit.isOrdered,
                            submit.commands,
                            sender);
            };
        }
    }

    /** Opens a session. The reply is an {@link Opened}. */
    @Requires(Role.WRITE)
    @JsonTypeName("replica_open")
    record Open(String group, @Nullable Long sender) implements OfSession {
        public Open(String group) {
            this(group, null);
        }
    }

    /**
     * A new session.
     *
     * @param keepAliveNanos how often the client has to use the session, or 0 if the machine ignores its end
     */
    @JsonTypeName("replica_opened")
    record Opened(long session, long keepAliveNanos) implements Wire {}

    /** Closes a session. The reply is a {@link Done}. */
    @Requires(Role.WRITE)
    @JsonTypeName("replica_close")
    record Close(String group, long session, @Nullable Long sender) implements OfSession {
        public Close(String group, long session) {
            this(group, session, null);
        }
    }

    /** Confirms a request that has no result. */
    @JsonTypeName("replica_done")
    record Done() implements Wire {}

    /**
     * Applies consecutive commands of a session. The reply is an {@link Answers} with one answer each. A request without
     * commands keeps the session alive, and gets an answer only if that has ended or belongs to somebody else.
     *
     * @param first the number of the first command
     * @param acknowledged the number up to which the client needs no answers, and will send no retries
     * @param isOrdered whether a command has to wait for its predecessor
     */
    @Requires(Role.READ) // each command has a role of its own
    @JsonTypeName("replica_submit")
    @CompactForm.Of(Forms.OfSubmit.class)
    record Submit(
            String group,
            long session,
            long first,
            long acknowledged,
            boolean isOrdered,
            List<Command> commands,
            @Nullable Long sender)
            implements OfSession {
        public Submit(
                String group, long session, long first, long acknowledged, boolean isOrdered, List<Command> commands) {
            this(group, session, first, acknowledged, isOrdered, commands, null);
        }

        /** Checks the numbers, which would otherwise stop every replica when the entry is applied. */
        public Submit {
            var unused = new SessionRequest(session, first, acknowledged);
            if (commands.size() > ReplicaProtocol.WINDOW || first > Long.MAX_VALUE - commands.size()) {
                throw new IllegalArgumentException("a request may have at most " + ReplicaProtocol.WINDOW
                        + " commands, numbered below 2^63 - 1," + " but has " + commands.size() + " from " + first);
            }
        }

        /** Returns this request with other commands in the same places. */
        public Submit with(List<Command> others) {
            return new Submit(group, session, first, acknowledged, isOrdered, others, sender);
        }
    }

    /** Applies a query. The reply is an {@link Answers} with one answer. */
    @Requires(Role.READ)
    @JsonTypeName("replica_query")
    @CompactForm.Of(Forms.OfQuery.class)
    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    record Query(String group, byte[] command) implements Request {}

    /**
     * Applies several queries to the same state. The reply is an {@link Answers} for the first of them: for all, unless
     * those are too large together.
     */
    @Requires(Role.READ)
    @JsonTypeName("replica_queries")
    @CompactForm.Of(Forms.OfQueries.class)
    record Queries(String group, List<byte[]> commands) implements Request {
        /** Bounds the time for which one request occupies the machine. */
        public static final int MAX_COUNT = 256;

        /** Checks the number of queries. */
        public Queries {
            if (commands.isEmpty() || commands.size() > MAX_COUNT) {
                throw new IllegalArgumentException(
                        "a request must have 1 to " + MAX_COUNT + " queries, but has " + commands.size());
            }
        }
    }

    /** Asks for the leader of a group. The reply is a {@link Located}. */
    @Requires(Role.WRITE)
    @JsonTypeName("replica_locate")
    record Locate(String group) implements Request {}

    /** The leader, as far as a member knows. */
    @JsonTypeName("replica_located")
    record Located(Optional<String> leader) implements Wire {}

    /** Asks for the types of the replies, after one has seemed to have a renamed component. The reply is a {@link Described}. */
    @Requires(Role.READ)
    @JsonTypeName("replica_describe")
    record Describe(String group) implements Request {}

    /** The components that replies and events have in each of the programs that the members run. */
    @JsonTypeName("replica_described")
    record Described(List<Components> programs) implements Wire {}

    /** The answers to commands, in their order. */
    @JsonTypeName("replica_answers")
    @CompactForm.Of(Forms.OfAnswers.class)
    record Answers(List<Answer> answers) implements Wire {
        public static Answers of(Answer answer) {
            return new Answers(List.of(answer));
        }
    }

    /** The replies to the requests that have shared an entry, in their order. The leader sends each to its client. */
    @JsonTypeName("replica_turn_answers")
    record TurnAnswers(List<Answers> replies) implements Wire {}

    /** Works like {@link ReplicaProtocol.Watch}. The reply is an {@link Events}, or an {@link Answers} that refuses.
     *
     * @param isFirst whether the client has yet to learn the group's identity, so that the reply must not wait for events
     */
    @Requires(Role.READ)
    @JsonTypeName("replica_watch")
    record Watch(String group, String prefix, OptionalLong after, boolean isFirst) implements Request {}

    /**
     * The next events of a watch, which are complete up to {@code index}.
     *
     * @param identity distinguishes the group from an earlier or later one of the same name; 0 if it is not known
     */
    @JsonTypeName("replica_events")
    @CompactForm.Of(Forms.OfEvents.class)
    record Events(long identity, long index, List<Notice> events) implements Wire {}

    /** Carries a message of the public protocol, or a {@link KeepAlive}, to a group. The reply has no envelope. */
    @Requires(Role.READ) // the request has a role of its own
    @JsonTypeName("in_group")
    @RefusesUnknownFields
    record InGroup(String group, Encoded request) implements Wire {
        public InGroup(String group, ReplicaProtocol request) {
            this(group, JsonProtocol.wrap(request));
        }
    }

    /**
     * Marks a session as used. The reply is a {@link KeepAliveOk} or a {@link ReplicaProtocol.SessionExpired}. It belongs
     * to the public protocol, whose sealed interface cannot gain a record.
     */
    @Requires(Role.WRITE)
    @RefusesUnknownFields
    record KeepAlive(long session) implements Wire {
        /** Checks the id. */
        public KeepAlive {
            var unused = new SessionRequest(session, 1, 0);
        }
    }

    /** Confirms that a session of a group lasts for {@code timeoutMillis} from the time at which the request was sent. */
    record KeepAliveOk(
            String group, @JsonProperty("timeout_ms") long timeoutMillis) implements Wire {}

    /** Asks a member about its machine. The reply is a {@link Report}. */
    @JsonTypeName("replica_probe")
    record Probe(String group) implements Request {}

    /**
     * The state of a member's machine.
     *
     * @param version the program version that the member announces
     * @param logIndex the last entry that it has applied completely
     * @param haltedAt the call that has failed, if one has
     * @param isUnacknowledged whether this process has proposed that entry, and so knows that no client has a reply
     * @param format the newest {@link Format} that the member reads, if it reports one
     */
    @JsonTypeName("replica_report")
    record Report(
            int version,
            long logIndex,
            Optional<Call> haltedAt,
            boolean isUnacknowledged,
            @Nullable Integer format) implements Wire {
        /** Creates the report of a member of this release. */
        public Report(int version, long logIndex, Optional<Call> haltedAt, boolean isUnacknowledged) {
            this(version, logIndex, haltedAt, isUnacknowledged, Format.CURRENT);
        }

        /** Returns whether the member reads a {@link Format}. */
        public boolean reads(int wanted) {
            return format != null && format >= wanted;
        }
    }

    /** Reports that no leader's task runs with a fencing token any longer. The reply is a {@link Done}. */
    @JsonTypeName("replica_release")
    record Release(String group, long token) implements Request {}

    /** Asks the leader to put a step of a restore into the log. The reply is a {@link StepOk}. */
    @JsonTypeName("replica_step")
    record Step(String group, Control control) implements Request {}

    /** The result of a step of a restore. */
    @JsonTypeName("replica_step_ok")
    record StepOk(Control.Result result) implements Wire {}

    /** Passes an operator's request for the open sessions to the leader. The reply is a {@link SessionList}. */
    @JsonTypeName("replica_list_sessions")
    record ListSessions(String group) implements Request {}

    /** The open sessions of a group. */
    @JsonTypeName("replica_session_list")
    record SessionList(List<GroupRequest.SessionUse> sessions) implements Wire {}

    /** Passes an operator's decision to refuse the failed call in an entry to the leader. The reply is a {@link Done}. */
    @JsonTypeName("replica_refuse")
    record Refuse(String group, long logIndex) implements Request {}
}
