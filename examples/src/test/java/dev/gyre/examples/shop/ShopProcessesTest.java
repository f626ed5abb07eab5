package dev.gyre.examples.shop;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.net.NetClient;
import dev.gyre.testsupport.ChildProcess;
import dev.gyre.testsupport.FreePorts;
import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the stores of the shop and one node of each other role as processes on loopback. */
@Slow
class ShopProcessesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final List<String> IDS = List.of("payments", "store0", "store1", "store2", "gateway0", "treasurer0");

    private final Map<String, String> addresses = new LinkedHashMap<>();
    private final Map<String, ChildProcess> processes = new LinkedHashMap<>();

    @AfterEach
    void killAll() {
        processes.values().forEach(ChildProcess::close);
    }

    @Test
    void sellerIsPaidBeforeAndAfterAStoreIsKilled(@TempDir Path folder) throws IOException {
        startAll(folder);
        try (var gateway = NetClient.to(addressOf("gateway0"), Gateway.Msg.class);
                var payments = NetClient.to(addressOf("payments"), Payments.Msg.class);
                var treasurer = NetClient.to(addressOf("treasurer0"), Treasurer.Msg.class)) {
            var book = new Order("book", "alice", 1200);
            buy(gateway, book);
            buy(gateway, book);
            awaitPayout(payments, 1200);
            awaitReply(treasurer, new Treasurer.Status(), new Treasurer.StatusOk(true));
            var sameId = new Gateway.Buy(new Order("book", "bob", 900));
            Awaitility.await()
                    .untilAsserted(() -> assertThat(
                                    gateway.call(sameId, TIMEOUT).join())
                            .isInstanceOfSatisfying(
                                    Outcome.Failed.class,
                                    failed ->
                                            assertThat(failed.error().code()).isEqualTo(ErrorCode.KEY_ALREADY_EXISTS)));

            Objects.requireNonNull(processes.get("store0")).kill();
            buy(gateway, new Order("pen", "alice", 300));
            awaitPayout(payments, 1500);
        }
    }

    private void startAll(Path folder) throws IOException {
        Shop.APPLICATION.nodeIds().forEach(id -> addresses.put(id, "127.0.0.1:" + FreePorts.next()));
        var nodes =
                addresses.keySet().stream().map(id -> id + "=" + addressOf(id)).collect(joining(","));
        for (var id : IDS) {
            String[] arguments = {"--node", id, "--peers", nodes, "--data-dir", folder.toString(), "--cluster-state=new"
            };
            processes.put(id, ChildProcess.java(folder.resolve(id + ".log"), Map.of(), Shop.class, arguments));
        }
    }

    private String addressOf(String id) {
        return Objects.requireNonNull(addresses.get(id));
    }

    private static void buy(NetClient<Gateway.Msg> gateway, Order order) {
        awaitReply(gateway, new Gateway.Buy(order), new Gateway.BuyOk());
    }

    private static void awaitPayout(NetClient<Payments.Msg> payments, long cents) {
        awaitReply(payments, new Payments.GetStatement(0), new Payments.Statement(Map.of("alice", cents)));
    }

    private static <M> void awaitReply(NetClient<M> client, M request, M reply) {
        Awaitility.await()
                .untilAsserted(
                        () -> assertThat(client.call(request, TIMEOUT).join()).isEqualTo(new Outcome.Ok<>(reply)));
    }
}
