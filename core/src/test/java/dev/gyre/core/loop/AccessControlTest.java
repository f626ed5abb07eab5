package dev.gyre.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.LocalMessage;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AccessControlTest {
    sealed interface Declared {
        @Requires(Role.READ)
        record Get(String key) implements Declared {}

        @Requires(Role.WRITE)
        record Put(String key) implements Declared {}

        @Requires(Role.MEMBER)
        sealed interface Internal extends Declared {}

        record Gossip(String key) implements Internal {}

        @Requires(Role.PEER)
        record Knock(String key) implements Internal {}

        @Requires(Role.ADMIN)
        record Wipe(String key) implements Declared {}

        record Forgotten(String key) implements Declared {}
    }

    sealed interface Undeclared {
        record Query(String key) implements Undeclared {}
    }

    private static final Principal TRUSTED = Principal.Anonymous.TRUSTED;
    private static final Principal ANONYMOUS = new Principal.Anonymous(false);
    private static final Principal READER = new Principal.Client("reader", Role.READ);
    private static final Principal WRITER = new Principal.Client("writer", Role.WRITE);
    private static final Principal ADMIN = new Principal.Client("admin", Role.ADMIN);
    private static final Principal MEMBER = new Principal.Peer("n2");
    private static final Principal REMOVED = new Principal.Peer("n3");

    private final RecordingPort port = new RecordingPort();
    private final NodeLoop node = new NodeLoop(port, "n1", List.of("n1", "n2", "n3", "core"), List.of());
    private final List<Optional<Principal>> delivered = new ArrayList<>();

    /** A message from a host that authenticates senders. */
    private record Authenticated(
            Principal principal, String src, String type, OptionalLong inReplyTo, Map<String, String> fields)
            implements IncomingMessage {
        @Override
        public String dest() {
            return "n1";
        }

        @Override
        public OptionalLong msgId() {
            return OptionalLong.of(7);
        }

        @Override
        public ErrorBody error() throws MalformedPayload {
            return payload(ErrorBody.TYPES);
        }

        @Override
        public <M> M payload(PayloadTypes<M> types) throws MalformedPayload {
            return types.convert(type, fields);
        }

        @Override
        public String where() {
            return "test";
        }
    }

    private <M> void start(Class<M> protocol, Consumer<NodeContext<M, Void>> setUp) {
        node.<M, Void>start(PayloadTypes.of(protocol), context -> {
            context.peers().publish("group", List.of("n1", "n2", "core"), Map.of());
            setUp.accept(context);
            return (event, network) -> delivered.add(context.principal());
        });
    }

    /** Returns "ok" if the service got the message, and otherwise the code and text of the error. */
    private String outcome(IncomingMessage message) {
        delivered.clear();
        node.receive(message);
        var errors = port.take();
        assertThat(errors.size() + delivered.size()).isEqualTo(1);
        return errors.isEmpty() || !(errors.getFirst().payload() instanceof ErrorBody error)
                ? "ok"
                : error.code() + " " + error.text();
    }

    private String send(Principal sender, String type, Map<String, String> fields) {
        var src = sender instanceof Principal.Peer ? sender.name() : "c#1@n1";
        return outcome(new Authenticated(sender, src, type, OptionalLong.empty(), fields));
    }

    private String send(Principal sender, String type) {
        return send(sender, type, Map.of("key", "k"));
    }

    private String sendById(String src, String type) {
        return outcome(
                new LocalMessage(src, "n1", type, OptionalLong.of(7), OptionalLong.empty(), Map.of("key", "k"), 0));
    }

    private String row(String type, Map<String, String> fields) {
        return Stream.of(TRUSTED, ANONYMOUS, READER, WRITER, ADMIN, MEMBER, REMOVED)
                .map(sender -> send(sender, type, fields).split(" ", 2)[0])
                .collect(Collectors.joining(" "));
    }

    /** Returns the outcomes for: trusted, anonymous, reader, writer, admin, member, removed. */
    private String row(String type) {
        return row(type, Map.of("key", "k"));
    }

    @Test
    void declarationsDecideWhoGetsIn() {
        start(Declared.class, context -> {});
        assertThat(row("get")).isEqualTo("ok 401 ok ok ok ok 403");
        assertThat(row("put")).isEqualTo("ok 401 403 ok ok ok 403");
        assertThat(row("wipe")).isEqualTo("ok 401 403 403 ok ok 403");
        assertThat(row("gossip")).isEqualTo("403 403 403 403 403 ok 403");
        assertThat(row("knock")).isEqualTo("403 403 403 403 403 ok ok");
        assertThat(row("forgotten")).isEqualTo("403 403 403 403 403 ok 403");
        assertThat(send(READER, "put"))
                .isEqualTo("403 \"put\" requires the write role, but client \"reader\" has the read role");
    }

    @Test
    void partOfADeclaredProtocolKeepsItsDeclaration() {
        start(Declared.Gossip.class, context -> {});
        assertThat(row("gossip")).isEqualTo("403 403 403 403 403 ok 403");
    }

    @Test
    void protocolWithoutDeclarationsIsOpenOnlyToNodesAndTrustedClients() {
        start(Undeclared.class, context -> {});
        assertThat(row("query")).isEqualTo("ok 403 403 403 403 ok ok");
        assertThat(send(ADMIN, "query")).contains("@Requires");
    }

    @Test
    void refusalComesBeforeAnyComplaintAboutThePayload() {
        start(Declared.class, context -> {});
        assertThat(row("put", Map.of())).isEqualTo("12 401 403 12 12 12 403");
        port.authorizer = (principal, required, request) -> true;
        assertThat(row("put", Map.of())).isEqualTo("12 401 403 12 12 12 403");
    }

    @Test
    void serviceComputesTheRoleOfUndeclaredTypes() {
        start(
                Undeclared.class,
                context -> context.requireRoles(request -> Role.valueOf(((Undeclared.Query) request).key())));
        assertThat(row("query", Map.of("key", "READ"))).isEqualTo("ok 401 ok ok ok ok ok");
        port.authenticatesClients = true;
        assertThat(row("query", Map.of("key", "READ"))).isEqualTo("ok 401 ok ok ok ok 403");
        assertThat(row("query", Map.of("key", "WRITE"))).isEqualTo("ok 401 403 ok ok ok 403");
        assertThat(row("query", Map.of("key", "MEMBER"))).isEqualTo("403 401 403 403 403 ok 403");
        assertThat(send(ADMIN, "query", Map.of("key", "no role"))).startsWith("13 ");
    }

    @Test
    void annotationTakesPrecedenceOverTheComputedRole() {
        start(Declared.class, context -> context.requireRoles(request -> Role.READ));
        assertThat(send(READER, "wipe")).startsWith("403");
        assertThat(send(READER, "forgotten")).isEqualTo("ok");
    }

    @Test
    void authorizerDecidesOnRequestsButNeverOnInternalMessages() {
        start(Declared.class, context -> {});
        port.authorizer = (principal, required, request) -> !request.equals(new Declared.Get("secret"));
        assertThat(send(ANONYMOUS, "get")).isEqualTo("ok");
        assertThat(send(ADMIN, "get", Map.of("key", "secret"))).startsWith("403 the authorizer of n1");
        assertThat(row("gossip")).isEqualTo("403 403 403 403 403 ok 403");
        assertThat(row("forgotten")).isEqualTo("403 403 403 403 403 ok 403");
    }

    @Test
    void authorizerThatThrowsAdmitsNobody() {
        start(Declared.class, context -> {});
        port.authorizer = (principal, required, request) -> {
            throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "the policy is not loaded");
        };
        assertThat(send(ADMIN, "get")).isEqualTo("11 the policy is not loaded");
    }

    @Test
    void errorForAnUnknownTypeListsOnlyWhatTheSenderMaySend() {
        start(Declared.class, context -> {});
        assertThat(send(TRUSTED, "x")).endsWith("\"x\"; supported types: [get, put, wipe]");
        assertThat(send(READER, "x")).endsWith("\"x\"; supported types: [get]");
        assertThat(send(ANONYMOUS, "x")).endsWith("\"x\"");
    }

    @Test
    void hostsWithoutAuthenticationGoByTheId() {
        start(Declared.class, context -> {});
        assertThat(sendById("c1", "gossip")).startsWith("403");
        assertThat(sendById("core", "gossip")).isEqualTo("ok");
        assertThat(sendById("cache0", "knock")).isEqualTo("ok");
        assertThat(sendById("cache1", "knock")).startsWith("403");
        assertThat(sendById("n3", "put")).startsWith("403");
        assertThat(sendById("app", "put")).isEqualTo("ok");
        assertThat(sendById("app", "gossip")).startsWith("403");
        assertThat(sendById("app", "knock")).isEqualTo("ok");
    }

    @Test
    void clientCannotAnswerACallToANode() {
        var outcomes = new ArrayList<Outcome<Declared>>();
        start(
                Declared.class,
                context -> context.network()
                        .rpc("n2", new Declared.Get("k"), Duration.ofSeconds(1))
                        .whenDone(outcomes::add));
        var call = port.take().getFirst().msgId();
        node.receive(new Authenticated(ADMIN, "c#1@n1", "forgotten", call, Map.of("key", "forged")));
        node.receive(new Authenticated(ADMIN, "n2", "forgotten", call, Map.of("key", "forged")));
        node.receive(new Authenticated(MEMBER, "n2", "forgotten", call, Map.of("key", "real")));
        assertThat(outcomes).containsExactly(new Outcome.Ok<>(new Declared.Forgotten("real")));
    }

    @Test
    void principalIsKnownInTheStepAndInItsCallbacksButNotInSignals() {
        node.<Declared, String>start(PayloadTypes.of(Declared.class), context -> (event, network) -> {
            delivered.add(network.principal());
            if (event instanceof Event.Received) {
                context.signals().send("signal");
                network.rpc("n2", new Declared.Get("k"), Duration.ofSeconds(1))
                        .whenDone(outcome -> delivered.add(context.principal()));
            }
        });
        node.receive(new Authenticated(WRITER, "c#1@n1", "put", OptionalLong.empty(), Map.of("key", "k")));
        node.receive(
                new Authenticated(MEMBER, "n2", "get", port.take().getFirst().msgId(), Map.of("key", "k")));
        assertThat(delivered).containsExactly(Optional.of(WRITER), Optional.empty(), Optional.of(WRITER));
    }
}
