package dev.gyre.replica.wire;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.codec.TrustedJson;
import dev.gyre.core.log.LogText;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.replica.Encoded;
import dev.gyre.replica.Published;
import dev.gyre.replica.ReplicaProtocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;

/**
 * The translation between {@link ReplicaProtocol} and {@link Wire}, by which a member serves the clients that speak JSON.
 *
 * @param commands the codec of the machine's commands
 * @param replies the codec of its replies and events
 */
public record JsonProtocol(EntryCodec<?> commands, EntryCodec<?> replies) {
    /** Returns bytes as a JSON value: as they are if their codec writes JSON, and otherwise as a string in Base64. */
    public static Encoded embed(byte[] bytes, EntryCodec<?> codec) {
        return new Encoded(
                codec.isJson()
                        ? new String(bytes, StandardCharsets.UTF_8)
                        : '"' + Base64.getEncoder().encodeToString(bytes) + '"');
    }

    /**
     * Returns the bytes that {@link #embed} has embedded.
     *
     * @throws IllegalArgumentException if the codec is binary, and the value is not a string in Base64
     */
    public static byte[] extract(Encoded value, EntryCodec<?> codec) {
        return codec.isJson() ? value.json().getBytes(StandardCharsets.UTF_8) : value.decode(EntryCodec.bytes());
    }

    /** Returns the content of a {@link Wire.InGroup}. */
    static Encoded wrap(ReplicaProtocol request) {
        try {
            return new Encoded(new String(
                    TrustedJson.writeBody(PayloadTypes.of(ReplicaProtocol.class).of(request), request),
                    StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the {@link ReplicaProtocol} or {@link Wire.KeepAlive} in an envelope, which is read as strictly as without one.
     *
     * @throws RpcError if it is malformed
     */
    public static Object unwrap(Wire.InGroup envelope) {
        var json = envelope.request().json().getBytes(StandardCharsets.UTF_8);
        try {
            var type = TrustedJson.read(json, 0, json.length, JsonProtocol::typeIn);
            var keepAlive = PayloadTypes.of(Wire.KeepAlive.class);
            PayloadTypes<?> types = keepAlive.named(type) != null ? keepAlive : PayloadTypes.of(ReplicaProtocol.class);
            return types.read(LogText.truncate(type), json, 0, json.length);
        } catch (IOException | MalformedPayload e) {
            throw new RpcError(
                    ErrorCode.MALFORMED_REQUEST, "the \"request\" of \"in_group\" is unusable: " + e.getMessage());
        }
    }

    /** Returns the field {@code type} of an object, or the empty string. It skips the others, whose tree could fill the heap. */
    private static String typeIn(JsonParser in) throws IOException {
        if (in.nextToken() == JsonToken.START_OBJECT) {
            for (var name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                if (in.nextToken() == JsonToken.VALUE_STRING && name.equals("type")) {
                    return in.getText();
                }
                in.skipChildren();
            }
        }
        return "";
    }

    /**
     * Serves a request of the public protocol.
     *
     * @throws RpcError if the message is not a well-formed request of a client
     */
    public Promise<ReplicaProtocol> serve(
            String group, ReplicaProtocol request, Function<Wire.Request, Promise<Wire>> member) {
        Wire.Request translated;
        try {
            translated = translate(group, request);
        } catch (IllegalArgumentException e) {
            throw new RpcError(ErrorCode.MALFORMED_REQUEST, String.valueOf(e.getMessage()));
        }
        return member.apply(translated).then(reply -> Promise.of(reply.flatMap(this::toPublic)));
    }

    private Wire.Request translate(String group, ReplicaProtocol request) {
        return switch (request) {
            case ReplicaProtocol.OpenSession() -> new Wire.Open(group);
            case ReplicaProtocol.CloseSession(long session) -> new Wire.Close(group, session);
            case ReplicaProtocol.Submit(long session, long sequence, long acknowledged, var command) ->
                new Wire.Submit(
                        group,
                        session,
                        sequence,
                        acknowledged,
                        false,
                        List.of(new Command.Sent(extract(command, commands))));
            case ReplicaProtocol.Query(var command) -> new Wire.Query(group, extract(command, commands));
            case ReplicaProtocol.Watch(var prefix, var after) -> new Wire.Watch(group, prefix, after, false);
            case ReplicaProtocol.ProgramVersion() -> new Wire.Probe(group);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        };
    }

    private Outcome<ReplicaProtocol> toPublic(Wire reply) {
        return switch (reply) {
            case Wire.Opened opened -> new Outcome.Ok<>(new ReplicaProtocol.OpenSessionOk(opened.session()));
            case Wire.Answers(var answers) -> toPublic(answers.getFirst());
            case Wire.Events(long identity, long index, var events) ->
                new Outcome.Ok<>(new ReplicaProtocol.WatchOk(
                        index, events.stream().map(this::toPublic).toList()));
            case Wire.Report report -> new Outcome.Ok<>(new ReplicaProtocol.ProgramVersionOk(report.version()));
            default -> new Outcome.Ok<>(new ReplicaProtocol.CloseSessionOk());
        };
    }

    public Published<Encoded> toPublic(Notice notice) {
        return new Published<>(notice.index(), notice.topic(), embed(notice.event(), replies));
    }

    public Outcome<ReplicaProtocol> toPublic(Answer answer) {
        return switch (answer) {
            case Answer.Applied(long index, var reply) ->
                new Outcome.Ok<>(new ReplicaProtocol.Applied(index, embed(reply, replies)));
            case Answer.Refused(int code, var text) -> new Outcome.Ok<>(new ReplicaProtocol.Refused(code, text));
            case Answer.Rejected(int code, var text) ->
                Outcome.of(new RpcError(new ErrorCode(code), ProblemTag.read(text)));
            case Answer.Postponed postponed -> new Outcome.Ok<>(new ReplicaProtocol.SessionFull());
            case Answer.Expired() -> new Outcome.Ok<>(new ReplicaProtocol.SessionExpired());
        };
    }
}
