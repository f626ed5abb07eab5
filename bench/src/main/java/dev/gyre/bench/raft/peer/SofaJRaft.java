package dev.gyre.bench.raft.peer;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.gyre.bench.raft.AbstractGroupUnderTest;
import dev.gyre.bench.raft.Completion;
import dev.gyre.bench.raft.DurabilityMode;
import dev.gyre.bench.raft.RaftContender;
import dev.gyre.bench.raft.ReplicaEndpoints;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The SOFAJRaft contender, using its Bolt transport on loopback. SOFAJRaft batches tasks and pipelines replication
 * itself. Durable mode uses RocksDB with synchronous writes; memory mode uses {@link MemoryLogStorage}, because
 * SOFAJRaft has no in-memory log.
 */
public final class SofaJRaft {
    /** As many operations as a Gyre node takes in one turn. The default is 32. */
    private static final int BATCH = 4_096;

    /** Lets go of a log in memory, which would otherwise fill the heap. On disk the default, an hour, does no harm. */
    private static final int MEMORY_SNAPSHOT_SECONDS = 2;

    /** As a contender. */
    public static final RaftContender CONTENDER = new RaftContender(
            "sofajraft",
            "SOFAJRaft 1.3.15.bugfix over Bolt, no RocksDB statistics; durable: RocksDB, sync and syncMeta; in memory: our log"
                    + " storage, snapshot each 2 s; batches of up to 4,096",
            Replicas::new);

    private SofaJRaft() {}

    private static final class Replicas extends AbstractGroupUnderTest<Replica> {
        Replicas(DurabilityMode mode, Path dir, ReplicaEndpoints placement) throws IOException {
            var peers = placement.ports().stream()
                    .map(port -> new PeerId("127.0.0.1", port))
                    .toList();
            for (int i : placement.here()) {
                var options = options(mode, Files.createDirectory(dir.resolve("replica-" + i)));
                options.setInitialConf(new Configuration(peers));
                replicas.add(new Replica(i, peers.get(i), options));
            }
        }

        private static NodeOptions options(DurabilityMode mode, Path dir) {
            var raft = new RaftOptions();
            raft.setOpenStatistics(false);
            raft.setApplyBatch(BATCH);
            raft.setMaxEntriesSize(BATCH);
            raft.setSync(true);
            raft.setSyncMeta(mode == DurabilityMode.DURABLE);
            var options = new NodeOptions();
            options.setRaftOptions(raft);
            options.setLogUri(dir.resolve("log").toString());
            options.setRaftMetaUri(dir.resolve("meta").toString());
            options.setSnapshotUri(dir.resolve("snapshot").toString());
            if (mode == DurabilityMode.MEMORY) {
                options.setSnapshotIntervalSecs(MEMORY_SNAPSHOT_SECONDS);
                options.setServiceFactory(new InMemory());
            }
            return options;
        }

        @Override
        protected void propose(int target, byte[] value, Completion completion) {
            var task = new Task(ByteBuffer.wrap(value), status -> {
                if (!status.isOk()) {
                    leader(); // the next operation may have to go elsewhere
                }
                completion.done(status.isOk());
            });
            replicas.get(target).node.apply(task);
        }

        @Override
        protected boolean leads(Replica replica) {
            return replica.node.isLeader();
        }

        @Override
        public void close() {
            replicas.forEach(replica -> replica.service.shutdown());
        }
    }

    private static final class Replica extends AbstractGroupUnderTest.Member {
        private final RaftGroupService service;
        private final Node node;

        Replica(int number, PeerId peer, NodeOptions options) {
            super(number);
            options.setFsm(new SofaStateMachine(tally));
            var server = RaftRpcServerFactory.createRaftRpcServer(new Endpoint(peer.getIp(), peer.getPort()));
            service = new RaftGroupService("bench", peer, options, server);
            node = service.start();
        }
    }

    private static final class InMemory extends DefaultJRaftServiceFactory {
        @Override
        public LogStorage createLogStorage(String uri, RaftOptions raftOptions) {
            return new MemoryLogStorage();
        }

        @Override
        public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions raftOptions) {
            return new MemoryMetaStorage();
        }
    }
}
