package dev.gyre.bench.stateful.tables;

import dev.gyre.bench.Input;
import dev.gyre.bench.stateful.tables.ShopEvent.Move;
import dev.gyre.bench.stateful.tables.ShopEvent.Order;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The input of the job on tables. The first events open the accounts. After these, each millisecond has one move of an
 * account and nine versions of orders; an order has 2.7 versions on average.
 *
 * <p>No account and no order has two versions with one timestamp, so the result does not depend on how an engine breaks
 * ties.
 *
 * @param accounts the number of accounts
 * @param events the number of events, including those that open the accounts
 */
public record Shop(int accounts, long events) implements Input<ShopEvent> {
    /** How far the events may be out of order. */
    public static final Duration OUT_OF_ORDERNESS = Duration.ofSeconds(1);

    private static final int EVENTS_PER_MILLI = 10;

    /** The number of consecutive events that are shuffled. It is a power of two, and spans less than the disorder. */
    private static final int BLOCK = 8_192;

    /** The number of recent orders from which each of the nine events of a millisecond draws one. */
    private static final int RECENT_ORDERS = 1_000;

    private static final int MAX_CENTS = 10_000;
    private static final List<String> REGIONS = names("region-", 20);
    private static final List<String> PRODUCTS = names("product-", 500);

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
    }

    @Override
    public long length() {
        return Math.ceilDiv(events, BLOCK) * BLOCK;
    }

    @Override
    public void read(long position, Consumer<? super ShopEvent> out) {
        long block = position / BLOCK;
        long oddFactor = Input.mix(block) | 1; // multiplying by it permutes the remainders of a power of two
        long index = block * BLOCK + Math.floorMod(position * oddFactor, BLOCK);
        if (index < events) {
            out.accept(event(index));
        }
    }

    /** Returns the event at an index in the order of time. A move precedes the orders of its millisecond. */
    public ShopEvent event(long index) {
        long time = index / EVENTS_PER_MILLI;
        long slot = index % EVENTS_PER_MILLI;
        long random = Input.mix(index);
        if (index < accounts) {
            return new Move(account(index), draw(REGIONS, random), time);
        }
        if (slot == 0) {
            return new Move(account(random), draw(REGIONS, Input.mix(random)), time);
        }
        // Each slot has its own orders, of which two begin in five milliseconds.
        long order = (time * 2 / 5 + Math.floorMod(random, RECENT_ORDERS)) * EVENTS_PER_MILLI + slot;
        long ofOrder = Input.mix(~order);
        long cents = Math.floorMod(Input.mix(random), MAX_CENTS);
        return new Order("order-" + order, account(ofOrder), draw(PRODUCTS, Input.mix(ofOrder)), cents, time);
    }

    private String account(long random) {
        return "account-" + Math.floorMod(random, accounts);
    }

    private static String draw(List<String> names, long random) {
        return names.get(Math.floorMod(random, names.size()));
    }
}
