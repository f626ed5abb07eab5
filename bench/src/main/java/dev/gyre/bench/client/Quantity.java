package dev.gyre.bench.client;

/** The figures of a {@link Row}. A higher value is better only for {@link #RATE}. */
public enum Quantity {
    RATE("requests/s", "%,.0f"),
    P50("p50, ms", "%,.2f"),
    P99("p99, ms", "%,.2f"),
    P999("p99.9, ms", "%,.2f"),
    MAX("maximum, ms", "%,.2f"),
    SILENCE("longest silence, ms", "%,.0f"),
    TERMS("changes of leader", "%,.0f"),
    SNAPSHOTS("snapshots", "%,.0f"),
    WINDOW("window, s", "%,.0f"),
    DISK("disk bytes each", "%,.0f"),
    SERVER_CPU("servers' CPU, us each", "%,.1f"),
    CLIENT_CPU("client's CPU, us each", "%,.1f"),
    /** The time of the servers, the client and the kernel's threads. */
    CPU("all CPU, us each", "%,.1f"),
    KERNEL("cores of kernel threads", "%.2f"),
    FAILED("failed requests", "%,.0f"),
    OTHERS("cores used by others", "%.2f"),
    /** The part of {@link #OTHERS} that the host of a virtual machine has taken. */
    STOLEN("cores taken by the host", "%.2f"),
    TIME("ms", "%,.0f"),
    RSS("RSS, MiB", "%,.0f"),
    PSS("PSS, MiB", "%,.0f");

    final String title;
    private final String format;

    Quantity(String title, String format) {
        this.title = title;
        this.format = format;
    }

    String format(double value) {
        return Double.isNaN(value) ? "-" : format.formatted(value);
    }
}
