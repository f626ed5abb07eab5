package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Principal;
import dev.gyre.core.Role;
import dev.gyre.core.codec.Json;
import dev.gyre.net.Address;
import dev.gyre.net.NetOptions;
import dev.gyre.replica.wire.Owner;
import dev.gyre.replica.wire.Wire;
import dev.gyre.testsupport.EveryCommit;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The rules for clients in other languages, and for the sessions of different principals. */
@Timeout(120)
@EveryCommit
class JsonClientTest {
    private static final String ANN = "the-token-of-ann";
    private static final String BOB = "the-token-of-bob";
    private static final String PUT = ",'sequence':1,'acknowledged':0,'command':{'type':'put','key':'a','value':'1'}";

    @TempDir
    Path folder;

    /** Sends a request until it gets a final reply, as the protocol asks of a client. */
    private static JsonNode ask(Address node, String token, String fields) {
        return NetCluster.await()
                .until(
                        () -> {
                            try (var socket = new Socket(node.host(), node.port())) {
                                var lines = "{'type':'authenticate','msg_id':1,'token':'" + token + "'}\n{'msg_id':2,"
                                        + fields + "}\n";
                                socket.getOutputStream()
                                        .write(lines.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
                                var replies = new BufferedReader(
                                        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
                                return Json.MAPPER
                                        .readTree(replies.lines()
                                                .skip(1)
                                                .findFirst()
                                                .orElseThrow())
                                        .path("body");
                            }
                        },
                        reply -> !List.of(0, 11).contains(reply.path("code").asInt(-1)));
    }

    private static String inGroup(String fields) {
        return "'type':'in_group','group':'names','request':{" + fields + "}";
    }

    private NetOptions withTokens() throws IOException {
        return NetOptions.DEFAULT.withAuthTokens(
                Files.writeString(folder.resolve("tokens"), "ann write " + ANN + "\nbob write " + BOB + "\n"));
    }

    @Test
    void sessionServesOnlyItsPrincipalAtTheLeaderAndThroughAFollower() throws IOException {
        var nodes = new NetCluster<>(folder, 2);
        var options = withTokens();
        try (var first = Replica.start(nodes.settings("n0"), options, Registry.SPEC);
                var second = Replica.start(nodes.settings("n1"), options, Registry.SPEC)) {
            var local = new CompletableFuture<Long>();
            first.onSessionState((state, session) -> local.complete(session));
            first.submit(new Registry.Claim("local")).join();
            for (var node : List.of(nodes.address("n0"), nodes.address("n1"))) {
                long own =
                        ask(node, ANN, "'type':'open_session'").path("session").asLong();
                long ann = Owner.of(new Principal.Client("ann", Role.WRITE));
                for (var request : List.of(
                        "'type':'submit'" + PUT,
                        "'type':'keep_alive'",
                        "'type':'close_session'",
                        "'type':'replica_close','group':'','sender':" + ann)) {
                    assertThat(List.of(own, local.join()))
                            .allSatisfy(session -> assertThat(ask(node, BOB, request + ",'session':" + session)
                                            .toString())
                                    .contains("\"code\":" + ErrorCode.PERMISSION_DENIED.value(), "session-not-owned"));
                }
                assertThat(ask(node, ANN, "'type':'submit','session':" + own + PUT)
                                .path("type")
                                .asText())
                        .isEqualTo("applied");
            }
            assertThat(second.query(new Registry.Get("local")).join()).contains("claimed");
        }
    }

    @Test
    void keepAliveNamesTheGroupAndItsTimeout() throws IOException {
        var nodes = new NetCluster<>(folder, 1);
        var node = nodes.address("n0");
        try (var replica = Replica.start(nodes.settings("n0"), withTokens(), Registry.SPEC)) {
            replica.addGroup("names", Registry.SPEC.withSessionTimeout(Duration.ofMinutes(5)));
            var session = ",'session':"
                    + ask(node, ANN, inGroup("'type':'open_session'")).path("session");

            assertThat(ask(node, ANN, inGroup("'type':'keep_alive'" + session)).toString())
                    .contains("keep_alive_ok", "\"group\":\"names\"", "\"timeout_ms\":300000");
            assertThat(ask(node, ANN, "'type':'keep_alive'" + session)
                            .path("type")
                            .asText())
                    .isEqualTo("session_expired");
        }
    }

    @Test
    void numbersOutOfRangeAreMalformed() throws IOException {
        var nodes = new NetCluster<>(folder, 1);
        var node = nodes.address("n0");
        try (var replica = Replica.start(nodes.settings("n0"), withTokens(), Registry.SPEC)) {
            replica.addGroup("names", Registry.SPEC);
            var last = "'type':'submit','session':1" + PUT.replace("'sequence':1", "'sequence':" + Long.MAX_VALUE);
            for (var request : List.of(last, inGroup(last))) {
                assertThat(ask(node, ANN, request).toString()).contains("\"code\":12", "" + Long.MAX_VALUE);
            }
            assertThat(ask(node, ANN, "'type':'watch','prefix':'','after':-5").toString())
                    .contains("\"code\":12", "-5");
        }
    }

    @Test
    void keepAlivesPostponeTheExpiry() {
        var timeout = Duration.ofSeconds(10);
        Script.run(Registry.SPEC.withSessionTimeout(timeout), script -> {
            var client = script.rawClient();
            var sessions = new ArrayList<Long>();
            script.pause(timeout);
            script.get(
                    () -> client.call("n0", new Wire.Open(Wire.MAIN), timeout),
                    opened -> sessions.add(((Wire.Opened) opened).session()));
            for (var node : Script.NODES) {
                script.pause(timeout.minusSeconds(2));
                script.expect(
                        () -> client.call(node, new Wire.KeepAlive(sessions.getFirst()), timeout),
                        new Wire.KeepAliveOk("raft", 10_000));
            }
        });
    }

    @Test
    void unknownFieldIsRefusedWithAndWithoutAnEnvelope() throws IOException {
        var nodes = new NetCluster<>(folder, 1);
        var node = nodes.address("n0");
        try (var replica = Replica.start(nodes.settings("n0"), withTokens(), Registry.SPEC)) {
            replica.addGroup("names", Registry.SPEC);
            for (var request : List.of(
                    "'type':'open_session'",
                    "'type':'submit','session':1" + PUT,
                    "'type':'query','command':{'type':'get','key':'a'}",
                    "'type':'watch','prefix':''",
                    "'type':'keep_alive','session':1",
                    "'type':'close_session','session':1")) {
                assertThat(ask(node, ANN, request + ",'group':'names'").toString())
                        .contains("\"code\":12", "group");
                assertThat(ask(node, ANN, inGroup(request + ",'aftre':0")).toString())
                        .contains("\"code\":12", "aftre");
            }
            assertThat(ask(node, ANN, inGroup("'type':'watch','prefix':''") + ",'after':0")
                            .toString())
                    .contains("\"code\":12", "after");
        }
    }
}
