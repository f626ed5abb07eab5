package dev.gyre.bench.client.counter;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Contender;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Row;
import dev.gyre.bench.client.Servers;
import io.aeron.driver.MediaDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Three {@link AeronNode}s and an {@link AeronConnection}, whose threads all wait for work in the same way.
 *
 * @param threading the assignment of a member's components to threads
 * @param sharedMemory a folder in memory for the buffers of the media drivers
 */
record AeronCounter(Threading threading, Idle idle, String sharedMemory) implements Contender {
    /** The options of every process. Agrona needs the first, and the second is from Aeron's settings for throughput. */
    private static final List<String> OPTIONS =
            List.of("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "-Dagrona.disable.bounds.checks=true");

    /** The datagram size in those settings. */
    private static final int MTU_BYTES = 8 * 1024;

    /** The size of socket buffers and flow control windows in those settings. */
    private static final int WINDOW_BYTES = 2 * 1024 * 1024;

    /** About the shortest sleep that Linux offers. */
    private static final int SLEEP_MICROS = 50;

    /** The number of polling threads in a member. Fewer threads may be faster where they have to share cores. */
    enum Threading {
        /** The media driver, the archive, the consensus module and the service each have a thread. */
        FOUR("aeron-"),

        /** The consensus module's thread also runs the media driver. */
        THREE("aeron-3-");

        private final String prefix;

        Threading(String prefix) {
            this.prefix = prefix;
        }
    }

    /** Aeron's threads poll for work. Which way to wait between polls is best depends on the load and the machine. */
    enum Idle {
        /** Aeron's default: spins, then yields, then sleeps for longer and longer. */
        BACKOFF,
        YIELD,
        SLEEP;

        IdleStrategy strategy() {
            return switch (this) {
                case BACKOFF -> new BackoffIdleStrategy();
                case YIELD -> YieldingIdleStrategy.INSTANCE;
                case SLEEP -> new SleepingIdleStrategy(SLEEP_MICROS, TimeUnit.MICROSECONDS);
            };
        }
    }

    /** Returns all combinations of threading and idle strategy. */
    static List<AeronCounter> variants(Path sharedMemory) {
        List<AeronCounter> variants = new ArrayList<>();
        for (var threading : Threading.values()) {
            for (var idle : Idle.values()) {
                variants.add(new AeronCounter(threading, idle, sharedMemory.toString()));
            }
        }
        return variants;
    }

    @Override
    public String name() {
        return threading.prefix + idle.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public boolean supports(Row row) {
        return EnumSet.range(Row.START, Row.CLIENTS_64).contains(row);
    }

    @Override
    public List<String> clientJvmOptions() {
        return OPTIONS;
    }

    @Override
    public ProcessBuilder server(int index, Layout layout) {
        var options = new ArrayList<>(layout.jvmOptions());
        options.addAll(OPTIONS);
        var arguments = new ArrayList<>(List.of(
                Integer.toString(index),
                threading.name(),
                idle.name(),
                buffers(layout).toString()));
        arguments.addAll(layout.toArguments());
        return ChildJvm.command(options, AeronNode.class, arguments);
    }

    @Override
    public Client connect(Servers servers) throws IOException, InterruptedException {
        // A request to connect that arrives during the first election may never be answered.
        servers.await(server -> Files.exists(AeronNode.readyFile(server, servers.layout())));
        return new AeronConnection(servers.layout(), buffers(servers.layout()), idle);
    }

    private Path buffers(Layout layout) {
        return Path.of(sharedMemory).resolve(layout.folder().getFileName());
    }

    /** Returns the settings that the media drivers of the nodes and of the client share. */
    static MediaDriver.Context driver(Path folder) {
        return new MediaDriver.Context()
                .aeronDirectoryName(folder.toString())
                .termBufferSparseFile(false)
                .mtuLength(MTU_BYTES)
                .socketRcvbufLength(WINDOW_BYTES)
                .socketSndbufLength(WINDOW_BYTES)
                .initialWindowLength(WINDOW_BYTES);
    }

    /** Returns a UDP channel on the loopback interface, with further parameters such as {@code |endpoint=…}. */
    static String channel(String parameters) {
        return "aeron:udp?interface=" + Layout.HOST + parameters;
    }
}
