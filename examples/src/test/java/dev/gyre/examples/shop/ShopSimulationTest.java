package dev.gyre.examples.shop;

import static java.util.Collections.frequency;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingLong;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.history.Operation;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ShopSimulationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    final Simulation<Gateway.Msg, Void> shop =
            Simulation.of(Shop.APPLICATION, Shop.GATEWAYS).settle(Duration.ofSeconds(30));

    @Test
    @Slow
    @Sweep(weight = Sweep.DEEP)
    void customersPayOnceAndSellersReceiveWhatTheyHaveEarned() {
        var seeds = Seeds.of(20, 500);
        shop.sweep(seeds.first(), seeds.count(), this::trade);
    }

    void trade(SimulationRun<Gateway.Msg> run) {
        var client = run.client();
        var orders = run.<Order, Gateway.Msg>history();
        run.every(Duration.ofMillis(250), () -> {
            int number = orders.size();
            int cents = run.random().nextInt(1, 10_000);
            var order = new Order("order" + number, "seller" + number / 4, cents);
            orders.record(order, client.call(run.anyNode(), new Gateway.Buy(order), TIMEOUT));
        });
        orders.checkEach(buy -> {
            var charged = run.service(Payments.NODE, PaymentsStub.class).charges.values();
            assertThat(frequency(charged, buy.input())).as("charges").isBetween(buy.isOk() ? 1 : 0, 1);
            run.sometimes("an order is acknowledged", buy.isOk());
        });
        run.check(() -> {
            var payments = run.service(Payments.NODE, PaymentsStub.class);
            var charged = payments.charges.values();
            var sent = orders.operations().stream().map(Operation::input).toList();
            var earned = charged.stream().collect(groupingBy(Order::seller, summingLong(Order::cents)));
            var holders = Shop.TREASURERS.nodeIds().stream()
                    .filter(id -> run.service(id, Treasurer.class).holdsLock());
            assertThat(charged).as("charges").isSubsetOf(sent);
            assertThat(payments.receipts.values()).as("receipts").doesNotHaveDuplicates();
            assertThat(payments.paidOut).as("payouts").isEqualTo(earned);
            assertThat(holders).as("lock holders").hasSize(1);
            run.sometimes("a receipt is sent", !payments.receipts.isEmpty());
        });
    }
}
