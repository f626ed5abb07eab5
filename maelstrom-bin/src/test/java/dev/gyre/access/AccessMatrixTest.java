package dev.gyre.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.codec.Json;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.security.ClientCredentials;
import dev.gyre.examples.kv.KvMsg;
import dev.gyre.examples.kv.KvNode;
import dev.gyre.examples.streamcount.StreamCountNode;
import dev.gyre.net.Address;
import dev.gyre.net.NetOptions;
import dev.gyre.net.NetSettings;
import dev.gyre.net.Tls;
import dev.gyre.replica.Context;
import dev.gyre.replica.Machine;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.ReplicaService;
import dev.gyre.replica.ReplicaSpec;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.testsupport.Slow;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every message type of every protocol of a node as every kind of sender, and compares who gets in with a table.
 * The types are discovered from the running node, so a new one fails this test until it has a row.
 *
 * <p>Each client sends at the JSON-lines port and over HTTP, and both must agree. The columns are:
 *
 * <ol>
 *   <li>a client without credentials at a node that has TLS but no client authentication;
 *   <li>a client without credentials at a node that requires them;
 *   <li>tokens with the roles read, write and admin (three columns);
 *   <li>a client certificate with the role admin;
 *   <li>a member of the cluster;
 *   <li>a node with a valid certificate that is not a member.
 * </ol>
 */
@Timeout(300)
@Slow
class AccessMatrixTest {
    private static final String READ = "ok  401 ok  ok  ok  ok  ok  403";
    private static final String WRITE = "ok  401 403 ok  ok  ok  ok  403";
    private static final String ADMIN = "ok  401 403 403 ok  ok  ok  403";
    private static final String MEMBERS = "403 401 403 403 403 403 ok  403";
    private static final String NODES = "403 401 403 403 403 403 ok  ok";

    private static final Map<String, String> RAFT = Map.of(NODES, "raft_pre_vote", MEMBERS, """
            raft_pre_vote_reply raft_vote raft_vote_reply raft_append raft_append_ack raft_append_reject
            raft_heartbeat raft_heartbeat_ack raft_snapshot raft_snapshot_ack raft_timeout_now raft_read_index
            raft_read_index_reply raft_forward raft_forward_failed raft_seek raft_known raft_admit raft_beats""");

    private static final Map<String, String> REPLICATED_NODE = Map.of(
            READ,
            "raft_status raft_replica raft_replicas raft_liveness raft_group raft_report",
            ADMIN,
            """
            raft_add_member raft_remove_member raft_transfer raft_backup raft_drain raft_undrain
            raft_restore_begin raft_restore_part raft_restore_commit
            raft_read_backup raft_begin_upload raft_write_upload raft_refuse raft_abort_restore raft_acknowledge
            raft_list_sessions raft_end_session""",
            MEMBERS,
            """
            raft_restore_check raft_restore_check_ok raft_status_ok raft_members_ok raft_transfer_ok raft_backup_ok
            raft_restore_progress raft_restore_ok raft_replica_ok raft_replicas_ok raft_drain_ok raft_liveness_ok
            raft_group_ok raft_backup_part raft_upload_progress raft_check_upload raft_refuse_ok raft_report_ok
            raft_abort_restore_ok raft_acknowledge_ok raft_ask_state raft_ask_state_ok raft_read_snapshot
            raft_session_list raft_end_session_ok""");

    private static final Map<String, String> NODE_CHANGES = Map.of(
            ADMIN, "raft_change_node",
            MEMBERS,
                    "raft_change_node_ok raft_exchange_members raft_exchange_members_ok raft_survey_groups raft_survey_groups_ok");

    private static final Map<String, String> CATALOGUE = Map.of(
            READ,
            "raft_list_groups",
            ADMIN,
            "raft_create_group raft_drop_group",
            MEMBERS,
            "raft_list_groups_ok raft_catalogue_ok raft_catalogue_survey raft_catalogue_standing");

    private static final Map<String, String> KV = Map.of(
            READ, "get",
            WRITE, "put cas delete",
            MEMBERS, "value done");

    /** An envelope admits readers, and its service then checks the role of each request in it; see OperationTest. */
    private static final Map<String, String> REPLICA = Map.of(
            READ, "query watch replica_submit replica_query replica_queries replica_watch replica_describe in_group",
            WRITE, "open_session close_session submit keep_alive replica_open replica_close replica_locate",
            MEMBERS, """
            keep_alive_ok replica_turn_answers replica_located replica_described
            open_session_ok close_session_ok applied refused session_expired session_full watch_ok program_version
            program_version_ok state_hash replica_opened replica_done replica_answers replica_events replica_probe
            replica_release
                    replica_report replica_step replica_step_ok replica_refuse replica_list_sessions replica_session_list""");

    private static final Map<String, String> CLUSTER_JOB = Map.of(
            READ,
            "job_status job_graph job_metrics job_query job_route list_nodes asked/status",
            ADMIN,
            """
            rescale rescale_onto to_job resume_job job_savepoint add_node remove_node replace_node
            asked/snapshot_now asked/rescale_to asked/rescale_onto asked/cancel_rescale asked/suspend asked/resume""",
            MEMBERS,
            """
            framed linked announced for_job observed reported solicited job_snapshot_in_use job_snapshot_damaged woken change_group no_snapshot_message
            answered rescale_ok resume_job_ok job_graph_ok job_metrics_ok job_query_ok job_route_ok job_status_ok nodes_ok node_list
            job_last_commit job_last_commit_ok""");

    private static final Map<String, String> STREAM_COUNT = Map.of(
            READ, "total windows",
            WRITE, "add add_timed",
            MEMBERS, "told told_windows add_ok add_timed_ok total_ok windows_ok");

    private static final List<String> ROLES = List.of("read", "write", "admin");

    @TempDir
    Path folder;

    private Path tls;
    private NetOptions authenticated;
    private SSLContext noCertificate;
    private SSLContext adminCertificate;

    /** A message to send; {@code name} is its row in the table. */
    private record Probe(String name, String type, Class<?> protocol, Object payload) {
        String json() {
            ObjectNode fields = Json.MAPPER.valueToTree(payload);
            return fields.put("type", type).put("msg_id", 2).toString();
        }
    }

    @BeforeEach
    void createCredentials() throws Exception {
        tls = Path.of(getClass().getResource("/tls").toURI());
        var tokens = ROLES.stream().map(role -> role + " " + role + " " + token(role));
        authenticated = NetOptions.DEFAULT
                .withAuthTokens(Files.write(folder.resolve("tokens"), tokens.toList()))
                .withAuthClients(Files.writeString(folder.resolve("clients"), "operator admin\n"))
                .withProbes("localhost:0");
        var trust = ClientCredentials.NONE.trusting(tls.resolve("ca.pem"));
        noCertificate = trust.sslContext().orElseThrow();
        adminCertificate = trust.withCertificate(tls.resolve("operator.pem"), tls.resolve("operator.key"))
                .sslContext()
                .orElseThrow();
    }

    private static String token(String role) {
        return role + "-0123456789abcdef";
    }

    @Test
    void replicatedNodeAdmitsWhomTheTableSays() throws Exception {
        assertThat(observe(KvMsg.class, KvNode::new, "raft"))
                .isEqualTo(table(List.of(RAFT, NODE_CHANGES, REPLICATED_NODE, KV)));
    }

    @Test
    void replicaAdmitsWhomTheTableSays() throws Exception {
        var factory = ReplicaService.factory(ReplicaSpec.of(Sum.class, Sum::new));
        assertThat(observe(ReplicaProtocol.class, factory, "raft"))
                .isEqualTo(table(List.of(RAFT, NODE_CHANGES, REPLICATED_NODE, CATALOGUE, REPLICA)));
    }

    /** A machine whose commands look like the sample of an {@code Encoded}. */
    static final class Sum implements Machine<Long, Long> {
        long sum;

        @Override
        public Long apply(Long amount, Context<Long, Long> context) {
            return sum += amount;
        }
    }

    @Test
    void clusterJobAdmitsWhomTheTableSays() throws Exception {
        assertThat(observe(StreamCountNode.Msg.class, StreamCountNode::new, "job"))
                .isEqualTo(table(List.of(RAFT, NODE_CHANGES, CLUSTER_JOB, STREAM_COUNT)));
    }

    private static String table(List<Map<String, String>> parts) {
        var rows = new TreeMap<String, String>();
        for (var part : parts) {
            part.forEach((outcomes, types) -> List.of(types.split("\\s+")).forEach(type -> rows.put(type, outcomes)));
        }
        return format(rows);
    }

    private static String format(Map<String, String> rows) {
        var text = new StringBuilder();
        rows.forEach((type, outcomes) -> text.append("%-24s%s\n".formatted(type, outcomes.strip())));
        return text.toString();
    }

    private NetSettings settings(String id) {
        return NetSettings.of(id)
                .inMemory()
                .httpAt("localhost:0")
                .securedBy(new Tls(tls.resolve(id + ".pem"), tls.resolve(id + ".key"), tls.resolve("ca.pem")))
                .stoppingWithin(Duration.ofSeconds(1));
    }

    /** Returns the table of outcomes at n0, which forms a cluster with n1. */
    private <M, S> String observe(Class<M> protocol, ServiceFactory<M, S> factory, String group) throws Exception {
        ServiceFactory<M, S> idle = node -> (event, network) -> {};
        // n0 starts before n1 has an address, and learns it when n1 connects.
        try (var open = new ObservedNode(settings("n0"), NetOptions.DEFAULT, protocol, factory);
                var n0 =
                        new ObservedNode(settings("n0").withPeers("n1=localhost:1"), authenticated, protocol, factory);
                var n1 = new ObservedNode(knowing(n0, "n1"), authenticated, protocol, factory);
                var stranger = new ObservedNode(knowing(n0, ObservedNode.STRANGER), authenticated, protocol, idle);
                var anonymous =
                        HttpClient.newBuilder().sslContext(noCertificate).build();
                var operator =
                        HttpClient.newBuilder().sslContext(adminCertificate).build()) {
            var probePort = n0.node().probesAddress().orElseThrow();
            var ready = HttpRequest.newBuilder(URI.create("http://" + probePort + "/health/ready"));
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> send(anonymous, ready).statusCode() == 200);

            var clients = new ArrayList<Client>();
            clients.add(new Client(open, noCertificate, anonymous, Optional.empty()));
            clients.add(new Client(n0, noCertificate, anonymous, Optional.empty()));
            for (var role : ROLES) {
                clients.add(new Client(n0, noCertificate, anonymous, Optional.of(token(role))));
            }
            clients.add(new Client(n0, adminCertificate, operator, Optional.empty()));

            var probes = probes(n0.protocols(), new Samples(group));
            var rows = new TreeMap<String, String>();
            for (var client : clients) {
                var atLines = client.sendLines(probes);
                for (int i = 0; i < probes.size(); i++) {
                    var probe = probes.get(i);
                    assertThat(client.post(probe))
                            .as("%s over HTTP", probe.name)
                            .isEqualTo(atLines.get(i));
                    rows.merge(probe.name, cell(atLines.get(i)), String::concat);
                }
            }
            for (var probe : probes) {
                rows.merge(probe.name, cell(n1.call("n0", probe.protocol, probe.payload)), String::concat);
                rows.merge(probe.name, cell(stranger.call("n0", probe.protocol, probe.payload)), String::concat);
                var atProbePort = post("http://" + probePort, probe, Optional.of(token("admin")));
                assertThat(send(operator, atProbePort).statusCode())
                        .as("%s at the probe port", probe.name)
                        .isEqualTo(404);
            }
            assertThat(firstLineAt(probePort, probes.getFirst())).startsWith("HTTP/1.1 400");
            assertThat(n0.node().ended()).as("n0 survives all of it").isNotDone();
            return format(rows);
        }
    }

    private static String firstLineAt(Address address, Probe probe) throws IOException {
        try (var socket = new Socket(address.host(), address.port())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write((probe.json() + "\r\n\r\n").getBytes(UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
        }
    }

    private NetSettings knowing(ObservedNode n0, String id) {
        return settings(id).withPeers("n0=" + n0.node().address());
    }

    private static String cell(int code) {
        return "%-4s".formatted(code == ObservedNode.DELIVERED.value() ? "ok" : code);
    }

    private static List<Probe> probes(List<Class<?>> protocols, Samples samples) {
        var probes = new ArrayList<Probe>();
        for (var protocol : protocols) {
            PayloadTypes.of(protocol).byName().forEach((name, type) -> {
                if (type.payloadClass() == JobMessage.Asked.class) { // Its role depends on the request inside.
                    PayloadTypes.ofParts(Request.class).byName().forEach((inner, request) -> {
                        var asked = new JobMessage.Asked((Request) samples.of(request.payloadClass()));
                        probes.add(new Probe(name + "/" + inner, name, protocol, asked));
                    });
                } else {
                    probes.add(new Probe(name, name, protocol, samples.of(type.payloadClass())));
                }
            });
        }
        return probes;
    }

    private static HttpRequest.Builder post(String origin, Probe probe, Optional<String> token) {
        var request = HttpRequest.newBuilder(URI.create(origin + "/"))
                .POST(HttpRequest.BodyPublishers.ofString(probe.json()));
        token.ifPresent(secret -> request.header("Authorization", "Bearer " + secret));
        return request;
    }

    private static HttpResponse<String> send(HttpClient client, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** A client with one set of credentials. Its methods return error codes. */
    private record Client(ObservedNode target, SSLContext tls, HttpClient http, Optional<String> token) {
        List<Integer> sendLines(List<Probe> probes) throws IOException {
            var address = target.node().address();
            try (var socket = tls.getSocketFactory().createSocket(address.host(), address.port())) {
                socket.setSoTimeout(30_000);
                socket.setTcpNoDelay(true);
                var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                var out = socket.getOutputStream();
                if (token.isPresent()) {
                    out.write(("{\"type\":\"authenticate\",\"msg_id\":1,\"token\":\"" + token.get() + "\"}\n")
                            .getBytes(UTF_8));
                    assertThat(in.readLine()).contains("authenticate_ok");
                }
                var codes = new ArrayList<Integer>();
                for (var probe : probes) {
                    out.write((probe.json() + "\n").getBytes(UTF_8));
                    codes.add(
                            Json.MAPPER.readTree(in.readLine()).at("/body/code").asInt(-1));
                }
                return codes;
            }
        }

        int post(Probe probe) throws IOException, InterruptedException {
            var address = target.node().httpAddress().orElseThrow();
            var reply = send(http, AccessMatrixTest.post("https://" + address, probe, token));
            int code = Json.MAPPER.readTree(reply.body()).path("code").asInt(-1);
            if (code == 401 || code == 403) {
                assertThat(reply.statusCode()).isEqualTo(code);
            }
            return code;
        }
    }
}
