package dev.gyre.net;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.gyre.core.Event;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.Node;
import dev.gyre.net.training.TrainingRequests;
import dev.gyre.testsupport.Slow;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the training run of a program, and its file of requests. */
class TrainingRunTest {
    @TempDir
    Path folder = Path.of("");

    public sealed interface Msg {
        record Note(int key, String text) implements Msg {}

        record Ask(int key) implements Msg {}
    }

    /** A user's program, which knows nothing of training. */
    public static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            ServiceFactory<Msg, Void> factory = node -> {
                System.out.println(node.nodeId() + " of " + node.nodeIds() + " has " + node.arguments());
                node.storage().open("file").close();
                return (event, network) -> {
                    if (event instanceof Event.Received(var message)) {
                        network.reply(message, message.payload());
                    }
                };
            };
            Node.run(Msg.class, factory, arguments);
        }
    }

    private Path requests(String... lines) throws IOException {
        return Files.writeString(folder.resolve("requests"), String.join("\n", lines));
    }

    @Test
    @Timeout(120)
    @Slow
    void aProgramTrainsOnThreeNodesAndLeavesTheRealNodeAlone() throws Exception {
        var temporary = Files.createDirectory(folder.resolve("temporary"));
        var classPath = Stream.of("jdk.module.path", "java.class.path")
                .map(name -> System.getProperty(name, ""))
                .collect(Collectors.joining(File.pathSeparator));
        try (var realPort = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var builder = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-Dgyre.training=" + requests("{\"type\":\"ask\",\"key\":$KEY}"),
                    "-Dgyre.training.requests=60",
                    "-Djava.io.tmpdir=" + temporary,
                    "-cp",
                    classPath,
                    Program.class.getName(),
                    "--node=real",
                    "--data-dir=" + folder.resolve("real"),
                    "--colour=blue");
            builder.environment().put("GYRE_LISTEN", "127.0.0.1:" + realPort.getLocalPort());
            builder.environment().put("GYRE_PROBES", "127.0.0.1:" + realPort.getLocalPort());
            var process = builder.redirectErrorStream(true).start();
            try {
                var output = new String(process.getInputStream().readAllBytes(), UTF_8);

                assertThat(process.waitFor()).as(output).isZero();
                assertThat(output).contains("n2 of [n0, n1, n2] has [--colour=blue]", "has served 60 requests");
            } finally {
                process.destroyForcibly();
            }
        }
        assertThat(folder.resolve("real")).doesNotExist();
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void placeholdersAreFilledInForEachKey() throws IOException {
        var file = requests(
                "# a comment",
                "{\"type\":\"note\",\"key\":$KEY,\"text\":\"$TEXT\"}",
                "",
                "{\"type\":\"ask\",\"key\":7}");
        var requests = TrainingRequests.read(file, PayloadTypes.of(Msg.class));

        assertThat(requests.payloads(2, 3))
                .containsExactly(new Msg.Note(0, "xxx"), new Msg.Ask(7), new Msg.Note(1, "xxx"), new Msg.Ask(7));
        assertThat(requests.payloadsWithText(1, 2)).containsExactly(new Msg.Note(0, "xx"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"type":"ask"    | line 2: the request is not valid JSON
            [1]              | line 2: a request must be a JSON object
            {"type":"other"} | line 2: "other" is not one of
            {"type":"ask"}   | line 2: invalid "ask"
            ''               | has no requests
            """)
    void aMistakeInTheFileIsNamed(String line, String message) throws IOException {
        var file = requests("# a comment", line);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> TrainingRequests.read(file, PayloadTypes.of(Msg.class)))
                .withMessageContainingAll(file.toString(), message);
    }
}
