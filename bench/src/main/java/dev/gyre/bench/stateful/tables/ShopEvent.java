package dev.gyre.bench.stateful.tables;

/** A record of the input. */
public sealed interface ShopEvent {
    /** Returns the id of the account that the event concerns. */
    String account();

    /** Returns the event time in milliseconds. */
    long time();

    /** An account has been opened in a region, or has moved there. */
    record Move(String account, String region, long time) implements ShopEvent {}

    /** A version of an order, which replaces the earlier versions. */
    record Order(String id, String account, String product, long cents, long time) implements ShopEvent {
        /** Returns this version as a sale in a region. */
        public Sale in(String region) {
            return new Sale(id, new Market(region, product), cents);
        }
    }

    /** The key of the result. */
    record Market(String region, String product) {}

    /** A version of an order, in the region that its account had at its time. */
    record Sale(String order, Market market, long cents) {}

    /** The sums of some sales. */
    record Totals(long orders, long cents) {
        /** The totals of no sales. */
        public static final Totals NONE = new Totals(0, 0);

        public Totals plus(Sale sale) {
            return new Totals(orders + 1, cents + sale.cents());
        }

        public Totals minus(Sale sale) {
            return new Totals(orders - 1, cents - sale.cents());
        }

        public Totals merge(Totals other) {
            return new Totals(orders + other.orders, cents + other.cents);
        }
    }

    /** A row of the result. A market without orders has none. */
    record MarketTotals(Market market, Totals totals) {}
}
