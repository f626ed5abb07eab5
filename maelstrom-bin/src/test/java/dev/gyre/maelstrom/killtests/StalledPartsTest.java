package dev.gyre.maelstrom.killtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.gyre.testsupport.Checkout;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Stalls each watched part of a real process in turn, and checks the probe, the status, the metric and the alert. */
@Slow
class StalledPartsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final char[] PASSWORD = "unused".toCharArray();

    @TempDir
    Path folder;

    private OutputStream commands = OutputStream.nullOutputStream();
    private String probes = "";
    private String http = "";
    private HttpClient client = HttpClient.newHttpClient();
    private final ArrayNode alertTests = JSON.createArrayNode();

    @Test
    @Needs(Program.PROMTOOL)
    @Timeout(300)
    void everyStallShowsEverywhere() throws Exception {
        var link = Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("data")).resolve("n0"),
                Files.createDirectory(folder.resolve("real")));
        issueCertificate("-1H");
        var process = start();
        try {
            awaitReady();
            expectAlerts(get(probes + "/metrics").body(), "count(ALERTS)", 0);
            send("snapshot"); // its limit is the longest, so it runs beside the next two

            send("thread");
            expectStall("thread", "has been blocked", 503, "GyreNodeStalled");
            assertThat(get(probes + "/metrics").body()).containsPattern("gyre_raft_is_leader\\{.*} NaN");
            send("resume");
            awaitReady();

            send("apply");
            expectStall("apply", "has applied no committed entry", 503, "GyreNodeStalled");
            send("resume");
            awaitReady();

            expectStall("snapshot", "waiting for a snapshot", 200, "GyreRaftSnapshotStalled");

            issueCertificate("-1d+10S");
            expect("expired at", 503, "gyre_ready\\{.*} 0", "GyreNodeNotReady");
            issueCertificate("-1H");
            awaitReady();

            // Opening a named pipe blocks in the kernel as a hung disk does, and a sync of the folder begins with that.
            run("mkfifo", folder.resolve("pipe").toString());
            Files.move(
                    Files.createSymbolicLink(folder.resolve("link"), folder.resolve("pipe")),
                    link,
                    StandardCopyOption.ATOMIC_MOVE);
            send("disk");
            expectStall("disk", "has not completed a sync", 503, "GyreNodeStalled");
            assertThat(get(probes + "/health/live").statusCode()).isEqualTo(200);
        } finally {
            process.destroyForcibly().waitFor();
        }
        var tests = JSON.createObjectNode();
        tests.putArray("rule_files")
                .add(Checkout.root().resolve("monitoring/alerts.yml").toString());
        var file = Files.writeString(
                folder.resolve("tests.yml"), tests.set("tests", alertTests).toString());
        run(Program.PROMTOOL.path().toString(), "test", "rules", file.toString());
    }

    private Process start() throws IOException {
        var process = new ProcessBuilder(
                        jdkProgram("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        StallingNode.class.getName(),
                        folder.resolve("data").toString(),
                        folder.resolve("n0.pem").toString(),
                        folder.resolve("n0.key").toString())
                .redirectError(folder.resolve("log").toFile())
                .start();
        var output = process.inputReader(StandardCharsets.UTF_8);
        probes = "http://" + output.readLine();
        http = "https://" + output.readLine();
        commands = process.getOutputStream();
        return process;
    }

    /** Replaces the node's certificate by one that is valid for a day from {@code start}, and trusts that alone. */
    private void issueCertificate(String start) throws Exception {
        var file = folder.resolve("store.p12");
        Files.deleteIfExists(file);
        var command = new ArrayList<>(List.of(jdkProgram("keytool"), "-keystore", file.toString()));
        command.addAll(
                List.of(("-J-XX:TieredStopAtLevel=1 -genkeypair -alias n0 -keyalg EC -dname CN=n0 -storepass unused"
                                + " -ext san=dns:n0,ip:127.0.0.1 -validity 1 -startdate " + start)
                        .split(" ", -1)));
        run(command.toArray(String[]::new));
        var store = KeyStore.getInstance(file.toFile(), PASSWORD);
        writePem("n0.key", "PRIVATE KEY", store.getKey("n0", PASSWORD).getEncoded());
        writePem("n0.pem", "CERTIFICATE", store.getCertificate("n0").getEncoded());
        // A client does not check the dates of a certificate that it trusts directly.
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        client = HttpClient.newBuilder().sslContext(context).build();
    }

    private void writePem(String name, String kind, byte[] bytes) throws IOException {
        var text = Base64.getMimeEncoder().encodeToString(bytes);
        Files.writeString(
                folder.resolve(name), "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
    }

    private static String jdkProgram(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    private static void run(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private void send(String command) throws IOException {
        commands.write((command + "\n").getBytes(StandardCharsets.UTF_8));
        commands.flush();
    }

    private HttpResponse<String> get(String url) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private void awaitReady() {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(get(probes + "/health/ready").body()).contains("\"up\""));
    }

    private void expectStall(String part, String problem, int readiness, String alert) {
        expect(problem, readiness, "gyre_stalled_seconds\\{.*of=\"" + part + "\"} [1-9]", alert);
    }

    private void expect(String problem, int readiness, String metric, String alert) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(JSON.readTree(get(http + "/status").body())
                            .path("problems")
                            .toString())
                    .contains(problem);
            assertThat(get(probes + "/health/ready").statusCode()).isEqualTo(readiness);
            var metrics = get(probes + "/metrics").body();
            assertThat(metrics).containsPattern(metric);
            var names = alert + "|GyreNodeHasProblems";
            expectAlerts(
                    metrics,
                    "count(count by (alertname) (ALERTS{alertstate=\"firing\",alertname=~\"" + names + "\"}))",
                    2);
        });
    }

    /** Adds a test in which the node reports these metrics for a quarter of an hour. */
    private void expectAlerts(String metrics, String query, int count) {
        var test = alertTests.addObject().put("interval", "1m");
        var series = test.putArray("input_series");
        metrics.lines()
                .filter(line -> line.matches("gyre_(ready|problems|stalled|raft_has_leader).*\\d"))
                .map(line -> line.split(" ", -1))
                .forEach(sample -> series.addObject().put("series", sample[0]).put("values", sample[1] + "x15"));
        assertThat(series).isNotEmpty();
        test.putArray("promql_expr_test")
                .addObject()
                .put("expr", query + " or vector(0)")
                .put("eval_time", "15m")
                .putArray("exp_samples")
                .addObject()
                .put("value", count);
    }
}
