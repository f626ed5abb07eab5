package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.net.NetSettings;
import dev.gyre.testsupport.Slow;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Slow
@Timeout(180)
class ReplicaTrainingTest {
    @TempDir
    Path folder = Path.of("");

    /** Adds numbers, and reports which parts of it are used. Adding zero is a query. */
    static final class Sum implements Machine<Long, Long> {
        private long total;
        private transient boolean hasApplied;

        @Override
        public boolean isQuery(Long number) {
            return number == 0;
        }

        @Override
        public Long apply(Long number, Context<Long, Long> context) {
            if (isQuery(number)) {
                System.out.println(context.session().isEmpty() ? "queried" : "submitted");
                return total;
            }
            if (!hasApplied && total > 0) {
                System.out.println("resumed from a snapshot");
            }
            hasApplied = true;
            total += number;
            return total;
        }
    }

    /** A user's application, which knows nothing of training. */
    public static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            var settings = NetSettings.fromCommandLine(arguments);
            if (Boolean.getBoolean("onDisk")) {
                Replica.start(settings, DiskOffice.class, () -> {
                    System.out.println("opened the real data");
                    return new DiskOffice(new DiskOffice.Disk());
                });
            } else {
                Replica.start(settings, Sum.class, Sum::new);
            }
            System.out.println("started the application");
        }
    }

    /** Trains the application, checks that its real folder and peer are left alone, and returns its output. */
    private String train(boolean isOnDisk, int exitCode, String... commands) throws Exception {
        var temporary = Files.createDirectory(folder.resolve("temporary"));
        var log = folder.resolve("log");
        try (var peer = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            var address = "127.0.0.1:" + peer.socket().getLocalPort();
            var builder = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-DonDisk=" + isOnDisk,
                    "-Dgyre.training=" + Files.write(folder.resolve("commands"), List.of(commands)),
                    "-Dgyre.training.requests=300",
                    "-Djava.io.tmpdir=" + temporary,
                    "-cp",
                    System.getProperty("java.class.path"),
                    Application.class.getName(),
                    "--node=n0",
                    "--listen=127.0.0.1:0");
            builder.environment().put("GYRE_PEERS", "n1=" + address);
            builder.environment().put("GYRE_PROBES", address);
            builder.environment().put("GYRE_CLUSTER_STATE", "existing");
            builder.environment().put("GYRE_DATA_DIR", folder.resolve("real").toString());
            var process = builder.redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                assertThat(process.waitFor()).as(Files.readString(log)).isEqualTo(exitCode);
            } finally {
                process.destroyForcibly();
            }
            peer.configureBlocking(false);
            assertThat(peer.accept()).isNull();
        }
        assertThat(folder.resolve("real")).doesNotExist();
        assertThat(temporary).isEmptyDirectory();
        return Files.readString(log);
    }

    @Test
    void anApplicationTrainsWithCommandsQueriesAndSnapshots() throws Exception {
        assertThat(train(false, 0, "1$KEY", "0", "base64:Nw=="))
                .contains("has served 300 requests", "queried", "resumed from a snapshot")
                .doesNotContain("started the application", "submitted");
    }

    @Test
    void aMachineThatChoosesItsOwnFolderIsNeverOpened() throws Exception {
        assertThat(train(true, 2)).contains(DiskOffice.class.getName()).doesNotContain("opened the real data");
    }

    @Test
    void aLineThatIsNoCommandIsNamed() throws Exception {
        assertThat(train(false, 2, "1", "{}")).contains("commands, line 2");
    }
}
