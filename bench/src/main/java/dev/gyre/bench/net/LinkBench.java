package dev.gyre.bench.net;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.MeasuredInterval;
import dev.gyre.bench.OtherProcesses;
import dev.gyre.bench.PairedRatio;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.Service;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import java.io.IOException;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** {@code bench/run link}: echoes between two nodes, in turn with a bare Netty echo. Both ends are in one JVM. */
public final class LinkBench {
    private static final Duration WARM_UP = Duration.ofSeconds(15);
    private static final Duration WINDOW = Duration.ofMillis(500);
    private static final int WINDOWS = 15;

    private LinkBench() {}

    /** Each echo that comes back is sent again. */
    record Load(int bytes, int outstanding) implements Serializable {}

    private record Task(Load load, boolean isBare) implements Serializable {}

    private record Rate(double echoes, double others) implements MeasuredInterval {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Echo(byte[] bytes) {}

    /** Runs the benchmark. */
    public static void main(String[] args) throws IOException, InterruptedException {
        System.out.println(ChildJvm.machine());
        for (var load : List.of(new Load(100, 2_048), new Load(25_000, 64))) {
            List<Double> ours = new ArrayList<>();
            List<Double> bare = new ArrayList<>();
            var runs = List.of(run(new Task(load, false), ours), run(new Task(load, true), bare));
            ChildJvm.inTurn(runs, Duration.ofMinutes(1));
            for (var rates : List.of(ours, bare)) {
                if (rates.size() < WINDOWS || rates.contains(0.0)) {
                    throw new IOException("a contender has ended or stalled at " + load + ": " + rates);
                }
            }
            System.out.printf(
                    "%,6d B: gyre %,.0f echoes/s, netty %,.0f; gyre / netty = %s%n",
                    load.bytes, median(ours), median(bare), PairedRatio.of(ours, bare));
        }
    }

    private static double median(List<Double> rates) {
        return rates.stream().sorted().toList().get(rates.size() / 2);
    }

    private static ChildJvm.Run run(Task task, List<Double> rates) {
        var options = List.of("-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch");
        var command = new ProcessBuilder(ChildJvm.command("link", options, Contender.class, task));
        return new ChildJvm.Run(command.redirectError(ProcessBuilder.Redirect.INHERIT), result -> {
            if (result instanceof Rate rate) {
                rates.add(rate.echoes);
            }
        });
    }

    /** The JVM of one contender. */
    public static final class Contender {
        private Contender() {}

        /** Measures a task. */
        public static void main(String[] args) {
            ChildJvm.measure(Contender::measure, args);
        }

        private static void measure(Task task, Consumer<Serializable> results) throws InterruptedException {
            var bytes = new AtomicLong();
            IntConsumer count = length -> bytes.setRelease(bytes.getPlain() + length); // one thread counts
            if (task.isBare) {
                NettyEcho.start(task.load, count);
            } else {
                startNodes(task.load, count);
            }
            ChildJvm.warmUp(WARM_UP, WINDOW, results, Thread::sleep);
            for (int i = 0; i < WINDOWS; i++) {
                var others = new OtherProcesses();
                long before = bytes.get();
                long begin = System.nanoTime();
                Thread.sleep(WINDOW);
                results.accept(new Rate(
                        (bytes.get() - before) * 1e9 / task.load.bytes / (System.nanoTime() - begin),
                        others.processors()));
            }
        }

        private static void startNodes(Load load, IntConsumer count) {
            var far = NetNode.start(NetSettings.of("n1"), Echo.class, () -> new Echoing("n0", length -> {}));
            var near = NetNode.start(
                    NetSettings.of("n0").withPeers("n1=" + far.address()), Echo.class, () -> new Echoing("n1", count));
            for (int i = 0; i < load.outstanding; i++) {
                near.signal(new Echo(new byte[load.bytes]));
            }
        }
    }

    private record Echoing(String peer, IntConsumer count) implements Service<Echo, Echo> {
        @Override
        public void step(Event<Echo, Echo> event, Network<Echo> network) {
            if (event instanceof Event.Received<Echo, Echo>(var message)) {
                count.accept(message.payload().bytes.length);
                network.send(peer, message.payload());
            } else if (event instanceof Event.Signal<Echo, Echo>(var first)) {
                network.send(peer, first);
            }
        }
    }
}
