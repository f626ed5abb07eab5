package dev.gyre.bench.raft.gyre;

import dev.gyre.bench.raft.AbstractGroupUnderTest;
import dev.gyre.bench.raft.Completion;
import dev.gyre.bench.raft.DurabilityMode;
import dev.gyre.bench.raft.RaftContender;
import dev.gyre.core.host.LocalHost;
import dev.gyre.core.host.LocalSender;
import dev.gyre.core.host.LocalSettings;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.RaftSettings;
import java.nio.file.Path;

/**
 * Gyre's Raft as a contender: three nodes of a {@link LocalHost}, each with one thread. Messages are passed by
 * reference, and each node syncs its log on its own thread.
 */
public final class GyreRaft {
    /** A snapshot about as often as MicroRaft takes one by default, each 50,000 operations of 256 bytes. */
    private static final Compaction COMPACTION = new Compaction(14L << 20, 4L << 20, 256 << 10);

    /** As a contender. */
    public static final RaftContender CONTENDER = new RaftContender(
            "gyre",
            "RaftService on LocalHost, by reference, syncs inline, or on NetNode; a snapshot each 14 MiB",
            (mode, dir, placement) -> placement.isApart()
                    ? new TcpGroupUnderTest(options(mode), dir, placement, false)
                    : new Replicas(mode, dir));

    /** The same with encryption: only for replicas in JVMs of their own. */
    public static final RaftContender WITH_TLS = new RaftContender(
            "gyre-tls",
            "the same with TLS 1.3 and certificates on both sides",
            (mode, dir, placement) -> new TcpGroupUnderTest(options(mode), dir, placement, true));

    private GyreRaft() {}

    static RaftOptions<CountingReplicaService.Op> options(DurabilityMode mode) {
        var defaults = RaftSettings.defaults();
        var options = RaftOptions.of(new CountingReplicaService.OpCodec())
                .settings(new RaftSettings(defaults.timing(), defaults.limits(), COMPACTION, defaults.leaseDrift()));
        return mode == DurabilityMode.MEMORY ? options.inMemory() : options;
    }

    private static final class Replicas extends AbstractGroupUnderTest<CountingReplicaService.View> {
        private final LocalHost host;
        private final LocalSender<CountingReplicaService.Command> sender;

        Replicas(DurabilityMode mode, Path dir) {
            host = LocalHost.of(REPLICAS, LocalSettings.defaults().dataIn(dir));
            sender = host.sender("client", CountingReplicaService.Command.class);
            for (int i = 0; i < REPLICAS; i++) {
                var view = new CountingReplicaService.View(i);
                replicas.add(view);
                host.<CountingReplicaService.Command, dev.gyre.raft.RaftEvent<CountingReplicaService.Op>>start(
                        id(i),
                        CountingReplicaService.Command.class,
                        node -> new CountingReplicaService(node, options(mode), view));
            }
        }

        private static String id(int number) {
            return "n" + number;
        }

        @Override
        protected void propose(int target, byte[] value, Completion completion) {
            if (!sender.send(
                    id(target),
                    new CountingReplicaService.Command.Submit(new CountingReplicaService.Op(value, completion)))) {
                leader(); // the next operation may have to go elsewhere
                completion.done(false);
            }
        }

        @Override
        protected boolean leads(CountingReplicaService.View replica) {
            return replica.leads;
        }

        @Override
        public void close() {
            host.close();
        }
    }
}
