package dev.gyre.replica;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.RefusesUnknownFields;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.raft.session.SessionRequest;
import java.util.List;
import java.util.OptionalLong;

/**
 * The JSON messages between clients and replicas. Java programs use a {@link ReplicaClient} instead, and name this type only
 * to start a {@link ReplicaService}. Programs in other languages send these messages as JSON lines or over HTTP:
 *
 * <pre>
 * {"type":"open_session","msg_id":1}
 * {"type":"submit","msg_id":2,"session":4711,"sequence":1,"acknowledged":0,"command":{"type":"add","amount":5}}
 * </pre>
 *
 * <p>Any member serves every request. After an error reply or a timeout, a client may send the same request again, to
 * any member: a session applies each of its commands once. A request with an unknown field is refused.
 *
 * <p>Two further requests have no record here. {@code keep_alive} marks a {@code session} as used, and its reply has the
 * session timeout. {@code in_group} carries any {@code request} to a further {@code group}.
 */
public sealed interface ReplicaProtocol {
    /** Code 1000: the command belongs to a {@linkplain Since version} that not every member runs yet. */
    ErrorCode VERSION_NOT_ACTIVE = new ErrorCode(1000);

    /** Code 1001: the events that a watch asks for are no longer retained. */
    ErrorCode EVENTS_DISCARDED = new ErrorCode(1001);

    /** How far the number of a command may be ahead of the number that its session has acknowledged. */
    int WINDOW = 1024;

    /** Opens a session. The reply is an {@link OpenSessionOk}. */
    @Requires(Role.WRITE)
    @RefusesUnknownFields
    record OpenSession() implements ReplicaProtocol {}

    /**
     * A new session.
     *
     * @param session its id, which is below 2<sup>53</sup>
     */
    record OpenSessionOk(long session) implements ReplicaProtocol {}

    /**
     * Closes a session before it expires, and discards its answers. The reply is a {@link CloseSessionOk}.
     *
     * @param session the id of the session
     */
    @Requires(Role.WRITE)
    @RefusesUnknownFields
    record CloseSession(long session) implements ReplicaProtocol {}

    /** Confirms that a session is closed. */
    record CloseSessionOk() implements ReplicaProtocol {}

    /**
     * Applies a command, unless it has been applied under this number before. The reply is an {@link Applied} or a
     * {@link Refused}, which is the same for every copy of the request, a {@link SessionFull} or a
     * {@link SessionExpired}.
     *
     * @param session the id of the session
     * @param sequence the number of the command within the session, at most {@link #WINDOW} above {@code acknowledged}
     * @param acknowledged the number up to which the client no longer needs answers, and will send no retries
     * @param command the command
     */
    @RefusesUnknownFields
    record Submit(long session, long sequence, long acknowledged, Encoded command) implements ReplicaProtocol {
        /**
         * Validates the numbers.
         *
         * @throws IllegalArgumentException if one of them is out of range
         */
        public Submit {
            var unused = new SessionRequest(session, sequence, acknowledged);
        }
    }

    /**
     * Applies a {@linkplain Machine#isQuery query} to a state that includes all acknowledged commands. It needs no
     * session. The reply is an {@link Applied} or a {@link Refused}.
     *
     * @param command the query
     */
    @RefusesUnknownFields
    record Query(Encoded command) implements ReplicaProtocol {}

    /**
     * The machine's reply.
     *
     * @param index the {@linkplain Context#index index} of the command, or for a query that of the last command
     * @param reply the result of {@link Machine#apply}
     */
    record Applied(
            long index, @JsonSetter(nulls = Nulls.SET) Encoded reply) implements ReplicaProtocol {}

    /**
     * The final refusal of a command. Unlike after an error reply, a retry is pointless.
     *
     * @param code the error code. The command had no effect, unless this is 0 (timeout) or 13 (crash).
     * @param text an explanation for people
     */
    record Refused(int code, String text) implements ReplicaProtocol {}

    /**
     * Reports that a session no longer exists. This copy of the command was not applied and no later one will be, but
     * an earlier one may have been.
     */
    record SessionExpired() implements ReplicaProtocol {}

    /**
     * Reports that this copy of a command was not applied, because its session retains too many answers. Send it again
     * once more answers can be acknowledged. This is not an error reply, because a proxy or a generic client would
     * repeat the request with the same {@code acknowledged}.
     */
    record SessionFull() implements ReplicaProtocol {}

    /**
     * Asks for the events after an index, and waits up to five seconds if there are none yet. The reply is a
     * {@link WatchOk}, or a {@link Refused} with {@link #EVENTS_DISCARDED}. A client that repeats this request with the
     * index of each reply, at any member, receives every event once and in order.
     *
     * @param prefix the beginning of the topics to watch; the empty string matches all
     * @param after the index after which the events start. If it is absent, the reply has the current index and no
     *     events.
     */
    @Requires(Role.READ)
    @RefusesUnknownFields
    record Watch(String prefix, OptionalLong after) implements ReplicaProtocol {}

    /**
     * The next events of a watch.
     *
     * @param index the index up to which the events are complete, and so the {@code after} of the next request
     * @param events the events in the order of their publication
     */
    record WatchOk(long index, List<Published<Encoded>> events) implements ReplicaProtocol {}

    /** Asks another member for the version of its program. The reply is a {@link ProgramVersionOk}. */
    @Requires(Role.MEMBER)
    record ProgramVersion() implements ReplicaProtocol {}

    /**
     * The version that a member announces.
     *
     * @param version see {@link Since}
     */
    record ProgramVersionOk(int version) implements ReplicaProtocol {}

    /**
     * Reports the hash of a member's state to another member. It has no reply.
     *
     * @param index the index of the entry after which the hash was computed
     * @param version the version of the member's program, because other versions may represent the state differently
     * @param hash the hash
     */
    @Requires(Role.MEMBER)
    record StateHash(long index, int version, long hash) implements ReplicaProtocol {}
}
