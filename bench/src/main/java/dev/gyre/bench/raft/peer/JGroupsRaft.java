package dev.gyre.bench.raft.peer;

import dev.gyre.bench.raft.AbstractGroupUnderTest;
import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.bench.raft.Completion;
import dev.gyre.bench.raft.DurabilityMode;
import dev.gyre.bench.raft.RaftContender;
import dev.gyre.bench.raft.ReplicaEndpoints;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FD_SOCK;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.FlowControl;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.MFC;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UFC;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.InMemoryLog;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.Options;
import org.jgroups.raft.StateMachine;
import org.jgroups.stack.Protocol;
import org.jgroups.util.Util;

/**
 * The jgroups-raft contender. Uses the protocol stack of its {@code raft.xml}, with TCP instead of UDP and without the
 * protocols for clients and for forwarding by followers. Operations are submitted directly to the leader's {@code RAFT}
 * protocol with {@code setAsync}.
 */
public final class JGroupsRaft {
    /** Snapshots cut its log; those of the default, each megabyte, come too often at these rates. */
    private static final long MAX_LOG_BYTES = 64 << 20;

    private static final Options NO_RESULT = Options.create(true);

    /** As a contender. */
    public static final RaftContender CONTENDER = new RaftContender(
            "jgroups-raft",
            "jgroups-raft 1.1.4.Final on TCP, raft.xml's protocols, snapshot each 64 MB; durable: FileBasedLog with fsync",
            Replicas::new);

    private JGroupsRaft() {}

    private static final class Replicas extends AbstractGroupUnderTest<Replica> {
        Replicas(DurabilityMode mode, Path dir, ReplicaEndpoints placement) throws Exception {
            var cluster = "bench-" + placement.ports().hashCode(); // in-memory logs are static, by name

            for (int i : placement.here()) {
                var raft = new RAFT()
                        .raftId("r" + i)
                        .members(List.of("r0", "r1", "r2"))
                        .maxLogSize(MAX_LOG_BYTES)
                        .logDir(dir.toString())
                        .logPrefix(cluster + "-" + i)
                        .logClass((mode == DurabilityMode.DURABLE ? FileBasedLog.class : InMemoryLog.class).getName())
                        .logUseFsync(mode == DurabilityMode.DURABLE);
                var replica = new Replica(new JChannel(stack(raft, placement.ports(), i)), raft, i);
                raft.stateMachine(replica);
                replicas.add(replica);
                replica.channel.name("r" + i).connect(cluster);
            }
        }

        private static Protocol[] stack(RAFT raft, List<Integer> ports, int replica) throws Exception {
            var loopback = InetAddress.getLoopbackAddress();
            return new Protocol[] {
                new TCP().setBindAddress(loopback).setBindPort(ports.get(replica)),
                new TCPPING()
                        .setInitialHosts(ports.stream()
                                .map(port -> new InetSocketAddress(loopback, port))
                                .toList())
                        .setPortRange(0),
                new MERGE3().setMinInterval(10_000).setMaxInterval(30_000),
                new FD_SOCK().setBindAddress(loopback),
                new FD_ALL3(),
                new VERIFY_SUSPECT().setTimeout(1_500),
                new NAKACK2().useMcastXmit(false),
                new UNICAST3(),
                new STABLE().setDesiredAverageGossip(50_000).setMaxBytes(4 << 20),
                new NO_DUPES(),
                new GMS().printLocalAddress(false).setJoinTimeout(2_000),
                credits(new UFC()),
                credits(new MFC()),
                new FRAG4(),
                new ELECTION(),
                raft
            };
        }

        private static FlowControl credits(FlowControl protocol) {
            return protocol.setMaxCredits(2_000_000).setMinThreshold(0.4);
        }

        @Override
        protected void propose(int target, byte[] value, Completion completion) {
            try {
                var unused = replicas.get(target)
                        .raft
                        .setAsync(value, 0, value.length, NO_RESULT)
                        .whenComplete((result, failure) -> completion.done(failure == null));
            } catch (IllegalStateException notTheLeader) {
                leader(); // the next operation may have to go elsewhere
                completion.done(false);
            }
        }

        @Override
        protected boolean leads(Replica replica) {
            return replica.raft.isLeader();
        }

        @Override
        public void close() {
            replicas.forEach(replica -> Util.close(replica.channel));
        }
    }

    private static final class Replica extends AbstractGroupUnderTest.Member implements StateMachine {
        private final JChannel channel;
        private final RAFT raft;

        Replica(JChannel channel, RAFT raft, int number) {
            super(number);
            this.channel = channel;
            this.raft = raft;
        }

        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
            tally.apply(data, offset, length);
            return data;
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {
            tally.install(new AppliedDigest(in.readLong(), in.readLong()));
        }

        @Override
        public void writeContentTo(DataOutput out) throws IOException {
            var applied = tally.applied();
            out.writeLong(applied.count());
            out.writeLong(applied.checksum());
        }
    }
}
