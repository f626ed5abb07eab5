package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.examples.counter.GCounterNode;
import dev.gyre.examples.uniqueids.UniqueIdsNode;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests {@code --transport tcp}, with which nodes are servers that communicate over sockets. */
class ServerRunTest extends CommandLineTest {
    private int test(String flags, Class<?> node) {
        var java = Path.of(System.getProperty("java.home"), "bin", "java");
        return command("test --transport tcp --rate 50 --seed 3 " + flags + " --bin " + java
                + " -- -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp " + System.getProperty("java.class.path") + " "
                + node.getName());
    }

    @Test
    @ResourceLock("processors") // starts JVMs
    @Slow
    void nodesReachMaelstromsServicesToo() {
        var flags = "-w g-counter --node-count 1 --time-limit 3 --final-wait 1";
        assertThat(test(flags, GCounterNode.class)).as(() -> out() + err()).isZero();
    }

    /** The second node stops during the run, and restarts at the same address. */
    @Test
    @Slow
    void nodesThatRunAlreadyAreJudgedAndLeftAsTheyAre() throws Exception {
        var settings = NetSettings.of("n1").listeningAt("localhost:0");
        try (var one = NetNode.start(NetSettings.of("n0"), UniqueIdsNode.Msg.class, UniqueIdsNode::new)) {
            var other = NetNode.start(settings, UniqueIdsNode.Msg.class, UniqueIdsNode::new);
            var place = other.address().toString();
            CompletableFuture<NetNode<UniqueIdsNode.Msg, Void>> restarted = CompletableFuture.supplyAsync(
                    () -> {
                        other.close();
                        return NetNode.start(settings.listeningAt(place), UniqueIdsNode.Msg.class, UniqueIdsNode::new);
                    },
                    CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS));
            var flags = "test -w unique-ids --time-limit 1 --rate 100 --connect n0=" + one.address() + ",n1=" + place;
            assertThat(command(flags)).as(() -> out() + err()).isZero();
            assertThat(command(flags + " --nemesis kill")).isEqualTo(254);
            assertThat(err()).contains("cannot be used with --connect");
            restarted.get().close();
        }
        assertThat(command("test -w echo --connect n0")).isEqualTo(254);
        assertThat(err()).contains("--connect: ", "\"n0\"");
    }

    @Test
    void processThatIsNoServerIsToldOf() {
        assertThat(command("test -w echo --transport tcp --node-count 1 --bin /bin/true"))
                .isOne();
        assertThat(result("/failure/kind")).isEqualTo("node-ended");
        assertThat(result("/failure/sentence")).contains("n0", " 0 ");
    }

    @Test
    void whatConnectionsCannotDoIsRefused() {
        assertThat(command("test -w echo --bin /bin/true --transport tcp --nemesis loss"))
                .isEqualTo(254);
        assertThat(err()).contains("--nemesis loss affects individual messages, which TCP would repair");
        assertThat(command("test -w echo --bin /bin/true --transport tcp --leave-db-running"))
                .isEqualTo(254);
        assertThat(command("test -w echo --bin /bin/true --transport udp")).isEqualTo(254);
        assertThat(err()).contains("\"udp\"").contains("stdio, tcp");
    }
}
