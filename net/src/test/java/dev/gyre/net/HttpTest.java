package dev.gyre.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class HttpTest {
    private final HttpClient http = HttpClient.newHttpClient();
    private NetNode<Msg, String> node;

    @BeforeEach
    void start() {
        node = NetNode.start(NetSettings.of("n0").httpAt("localhost:0"), Msg.class, Msg.Node::new);
    }

    @AfterEach
    void stop() {
        node.close();
        http.close();
    }

    private URI at(String path) {
        return URI.create("http://" + node.httpAddress().orElseThrow() + path);
    }

    private HttpResponse<String> get(String path) throws Exception {
        return http.send(HttpRequest.newBuilder(at(path)).build(), BodyHandlers.ofString());
    }

    private HttpResponse<String> post(String body, String... headers) throws Exception {
        var request = HttpRequest.newBuilder(at("/")).POST(BodyPublishers.ofString(body));
        return http.send((headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    }

    @Test
    void requestIsABodyAndSoIsItsAnswer() throws Exception {
        for (int i = 0; i < 3; i++) {
            var answer = post("{\"type\":\"echo\",\"echo\":\"" + i + "\"}\n");

            assertThat(answer.statusCode()).isEqualTo(200);
            assertThat(answer.body())
                    .isEqualTo("{\"type\":\"echo_ok\",\"in_reply_to\":1,\"echo\":\"" + i + "\",\"node\":\"n0\"}\n");
        }
        assertThat(node.status().clients()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "0, 504",
        "1, 503",
        "11, 503",
        "12, 400",
        "13, 500",
        "20, 404",
        "21, 409",
        "22, 412",
        "1000, 422",
        "999, 500"
    })
    void codeOfAnErrorIsAStatus(int code, int status) throws Exception {
        var answer = post("{\"type\":\"fail\",\"code\":" + code + "}");

        assertThat(answer.statusCode()).isEqualTo(status);
        assertThat(answer.body()).contains("\"code\":" + code + ",\"text\":\"as you wish\"");
    }

    @Test
    void whatIsNoRequestIsToldSo() throws Exception {
        assertThat(post("hello").statusCode()).isEqualTo(400);
        assertThat(post("{\"type\":\"echo\"").statusCode()).isEqualTo(400);
        assertThat(post("{\"type\":\"echo\"}").body()).contains("\\\"echo\\\" is missing");
        assertThat(get("/nowhere").statusCode()).isEqualTo(404);
    }

    @Test
    void pagesOfOtherSitesAreRefused() throws Exception {
        var answer = post("{\"type\":\"echo\",\"echo\":\"a\"}", "Origin", "http://example.com");

        assertThat(answer.statusCode()).isEqualTo(403);
        assertThat(new HttpOriginGuard(true).refusal(hostOf("example.com"))).isPresent();
        assertThat(new HttpOriginGuard(false).refusal(hostOf("example.com"))).isEmpty();
        assertThat(new HttpOriginGuard(true).refusal(hostOf("[::1]:80"))).isEmpty();
    }

    private static io.netty.handler.codec.http.HttpHeaders hostOf(String name) {
        return new io.netty.handler.codec.http.DefaultHttpHeaders().add("Host", name);
    }

    @Test
    void whatIsNoHttpIsRefusedAndClosed() throws Exception {
        try (var stranger = new LineClient(node.httpAddress().orElseThrow())) {
            assertThat(stranger.ask("\u0001\u0002 hello\r\n\r")).isEqualTo("HTTP/1.1 400 Bad Request\r");
            assertThat(stranger.isClosedByNode()).isTrue();
        }
    }

    @Test
    void connectionWithoutAWholeRequestIsClosedInTime() {
        var half = new EmbeddedChannel(new HttpServerConnectionHandler(mock(), mock(), new HttpOriginGuard(true)));
        half.pipeline().fireUserEventTriggered(IdleStateEvent.FIRST_READER_IDLE_STATE_EVENT);
        assertThat(half.isOpen()).isFalse();
    }

    @Test
    void pageNeedsNothingFromElsewhere() throws Exception {
        var page = get("/");
        assertThat(page.headers().firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy -> assertThat(policy).startsWith("default-src 'self'"));
        assertThat(page.headers().firstValue("Content-Type")).hasValue("text/html; charset=utf-8");
        for (var file : List.of("page.css", "page.js")) {
            assertThat(page.body()).contains("\"" + file + "\"");
            assertThat(get("/" + file).statusCode()).isEqualTo(200);
        }
        assertThat(get("/status").body()).contains("\"isReplicated\":false");
        var head = HttpRequest.newBuilder(at("/"))
                .method("HEAD", BodyPublishers.noBody())
                .build();
        assertThat(http.send(head, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
    }

    @Test
    void operatorsSeeHealthStatusAndMetrics() throws Exception {
        try (var peer =
                NetNode.start(NetSettings.of("n1").withPeers("n0=" + node.address()), Msg.class, Msg.Node::new)) {
            org.awaitility.Awaitility.await()
                    .until(() -> node.status().peers().size() == 1
                            && node.status().peers().getFirst().isConnected());

            assertThat(get("/health/live").statusCode()).isEqualTo(200);
            assertThat(get("/health/ready").statusCode()).isEqualTo(200);
            assertThat(get("/status").body())
                    .contains("\"node\":\"n0\"", ":" + peer.address().port() + "\",\"isConnected\":true");
            post("{\"type\":\"echo\",\"echo\":\"a\"}");
            assertThat(get("/metrics").body())
                    .contains("gyre_test_echoes{node=\"n0\",of=\"all\"} 1.0")
                    .contains("gyre_net_peer_connected{node=\"n0\",peer=\"n1\"} 1.0")
                    .contains("gyre_net_peer_waiting_bytes", "gyre_net_peer_dropped_total", "gyre_net_clients");
        }
    }
}
