package dev.gyre.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.Node;
import dev.gyre.testsupport.Slow;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests, in a process with a small heap, that requests and replies which would not fit together wait for each other. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Slow
class NodeMemoryTest {
    private static final int CLIENTS = 150;
    private static final int LARGE_BYTES = 900_000;

    private Process process;
    private Address lines;
    private Address http;

    sealed interface Memo {
        record Put(String text) implements Memo {}

        record Get() implements Memo {}

        record Value(String text) implements Memo {}
    }

    /** Ignores what it is given, and answers each read with the same large text. */
    static final class Server {
        private Server() {}

        public static void main(String[] args) {
            var large = new Memo.Value("x".repeat(LARGE_BYTES));
            ServiceFactory<Memo, Void> factory = node -> (event, network) -> {
                if (event instanceof Event.Received<Memo, Void>(var message)) {
                    network.reply(message, message.payload() instanceof Memo.Get ? large : new Memo.Value("done"));
                }
            };
            Node.run(Memo.class, factory, args);
        }
    }

    @BeforeAll
    void start() throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx64m", // the limit of direct buffers too
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Server.class.getName(),
                        "--node=n0",
                        "--listen=127.0.0.1:0",
                        "--http=127.0.0.1:0")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        var output = process.inputReader(StandardCharsets.UTF_8);
        lines = Address.parse(output.readLine().replaceFirst(".* ", ""));
        http = Address.parse(output.readLine().replaceFirst(".* ", ""));
    }

    @AfterAll
    void stop() {
        process.destroyForcibly();
    }

    private interface Conversation {
        void hold(Socket socket) throws IOException, InterruptedException;
    }

    /** Connects all clients first, so that their requests arrive together. */
    private static void atOnce(int clients, Address node, Conversation conversation) throws Exception {
        var connected = new CyclicBarrier(clients);
        Callable<Boolean> client = () -> {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
                socket.setSoTimeout(60_000);
                connected.await();
                conversation.hold(socket);
                return true;
            }
        };
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var done : threads.invokeAll(Collections.nCopies(clients, client))) {
                done.get();
            }
        }
    }

    private static BufferedReader reader(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyLargeRequestsAreAllAnswered(boolean isHttp) throws Exception {
        var body = "{\"type\":\"put\",\"msg_id\":1,\"text\":\"" + "x".repeat(LARGE_BYTES) + "\"}\n";
        var head = isHttp ? "POST / HTTP/1.0\r\nContent-Length: " + body.length() + "\r\n\r\n" : "";
        var request = (head + body).getBytes(StandardCharsets.UTF_8);

        atOnce(CLIENTS, isHttp ? http : lines, socket -> {
            socket.getOutputStream().write(request);
            assertThat(reader(socket).readLine()).contains(isHttp ? "200" : "done");
        });
    }

    @ParameterizedTest
    @CsvSource({"1, 100", "30, 8"})
    void manyLargeRepliesArriveInOrder(int clients, int reads) throws Exception {
        var requests = IntStream.range(0, reads)
                .mapToObj(id -> "{\"type\":\"get\",\"msg_id\":" + id + "}\n")
                .collect(Collectors.joining());
        var allHaveAsked = new CountDownLatch(clients);

        atOnce(clients, lines, socket -> {
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.UTF_8));
            allHaveAsked.countDown();
            allHaveAsked.await();
            var in = reader(socket);
            for (int id = 0; id < reads; id++) {
                assertThat(in.readLine()).hasSizeGreaterThan(LARGE_BYTES).contains("\"in_reply_to\":" + id + ",");
            }
        });
    }
}
