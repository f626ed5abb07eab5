package dev.gyre.bench.stream.jet;

import static com.hazelcast.jet.core.Edge.between;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.function.FunctionEx;
import com.hazelcast.jet.config.JobConfig;
import com.hazelcast.jet.config.ProcessingGuarantee;
import com.hazelcast.jet.core.DAG;
import com.hazelcast.jet.core.Partitioner;
import dev.gyre.bench.stream.Event;
import dev.gyre.bench.stream.Feed;
import dev.gyre.bench.stream.StreamContender;
import dev.gyre.bench.stream.Workload;
import dev.gyre.bench.stream.jet.WindowPreCountP.WindowedCount;

/** The Hazelcast Jet contender, using Jet's core API. */
public final class JetCoreContender {
    private static final String SPIN_MICROS = "25"; // the least; by default it sleeps 500 when there is nothing to do

    /** As a contender. */
    public static final StreamContender CONTENDER = new StreamContender(
            "jet-core",
            "Hazelcast Jet 5.7.0, core API: own processors and tables, partitioner by key, events by reference, windows in"
                    + " two stages, sinks fused by hand, snapshots in memory",
            JetCoreContender::run);

    private JetCoreContender() {}

    /** On a cluster of one member that talks to nobody. */
    private static void run(Workload workload) {
        var dag = dag(workload);
        for (var vertex : dag) {
            vertex.localParallelism(Feed.PARTITIONS);
        }
        HazelcastInstance member = Hazelcast.newHazelcastInstance(config(workload));
        try {
            member.getJet().newJob(dag, jobConfig(workload)).join();
        } finally {
            member.shutdown();
        }
    }

    private static Config config(Workload workload) {
        var config = new Config();
        config.setProperty("hazelcast.logging.type", "slf4j");
        config.setProperty("hazelcast.phone.home.enabled", "false");
        config.setProperty("hazelcast.socket.bind.any", "false");
        if (workload.isPaced()) {
            config.setProperty("hazelcast.jet.idle.cooperative.min.microseconds", SPIN_MICROS);
            config.setProperty("hazelcast.jet.idle.cooperative.max.microseconds", SPIN_MICROS);
        }
        var network = config.getNetworkConfig();
        network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
        network.getJoin().getAutoDetectionConfig().setEnabled(false);
        network.getJoin().getMulticastConfig().setEnabled(false);
        config.getMetricsConfig().setEnabled(false);
        config.getJetConfig().setEnabled(true).setCooperativeThreadCount(Feed.PARTITIONS);
        return config;
    }

    private static JobConfig jobConfig(Workload workload) {
        var config = new JobConfig().setName(workload.id()).setMetricsEnabled(false);
        if (workload.hasSnapshots()) {
            config.setProcessingGuarantee(ProcessingGuarantee.EXACTLY_ONCE)
                    .setSnapshotIntervalMillis(Workload.SNAPSHOT_INTERVAL_MILLIS);
        }
        return config;
    }

    private static DAG dag(Workload workload) {
        return switch (workload) {
            case SUM, SUM_WITH_SNAPSHOTS -> sum();
            case WINDOWS, LATENCY -> windows();
            case STATELESS -> stateless();
        };
    }

    private static DAG sum() {
        var dag = new DAG();
        var feed = dag.newVertex("feed", () -> FeedP.ofEvents(false));
        var sum = dag.newVertex("sum", SumP::new);
        Partitioner<Event> byKey = (event, count) -> SumP.partition(event.key(), count);
        return dag.edge(between(feed, sum).partitioned(FunctionEx.<Event>identity(), byKey));
    }

    private static DAG windows() {
        var dag = new DAG();
        var feed = dag.newVertex("feed", () -> FeedP.ofEvents(true));
        var counts = dag.newVertex("counts", WindowPreCountP::new);
        var windows = dag.newVertex("windows", WindowCountCombineP::new);
        Partitioner<WindowedCount> byKey = (count, partitions) -> SumP.partition(count.key(), partitions);
        return dag.edge(between(feed, counts).isolated())
                .edge(between(counts, windows).partitioned(FunctionEx.<WindowedCount>identity(), byKey));
    }

    private static DAG stateless() {
        var dag = new DAG();
        var feed = dag.newVertex("feed", FeedP::ofNumbers);
        var steps = dag.newVertex("steps", MapFilterChainP::new);
        return dag.edge(between(feed, steps).isolated());
    }
}
