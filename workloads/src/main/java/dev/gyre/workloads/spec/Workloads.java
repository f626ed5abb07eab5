package dev.gyre.workloads.spec;

import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.search.World.Keys;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** The workloads that the command line knows, by name. */
public final class Workloads {
    private static final SequencedMap<String, Function<Settings, WorkloadSpec<?, ?>>> BY_NAME = new TreeMap<>();

    static {
        BY_NAME.put("broadcast", settings -> BroadcastAndGSetWorkload.broadcast(settings.nodes, settings.topology));
        BY_NAME.put("echo", settings -> new EchoWorkload(settings.clients().nodesStayUp()));
        BY_NAME.put("g-counter", settings -> CounterWorkload.gCounter());
        BY_NAME.put("g-set", settings -> BroadcastAndGSetWorkload.gSet());
        BY_NAME.put("kafka", KafkaWorkload::new);
        BY_NAME.put("keyed-totals", KeyedTotalsWorkload::new);
        BY_NAME.put("lin-kv", LinKvWorkload::new);
        BY_NAME.put("lin-mutex", settings -> new LinMutexWorkload());
        BY_NAME.put("pn-counter", settings -> CounterWorkload.pnCounter());
        BY_NAME.put(
                "txn-list-append",
                settings -> new TxnWorkload<>(new ListAppendTxnDialect(settings.models()), settings));
        BY_NAME.put(
                "txn-rw-register",
                settings -> new TxnWorkload<>(new RwRegisterTxnDialect(settings.models()), settings));
        BY_NAME.put("unique-ids", settings -> new UniqueIdsWorkload());
        BY_NAME.put("windowed-totals", WindowedTotalsWorkload::new);
    }

    private Workloads() {}

    /**
     * The settings from which a workload is created.
     *
     * @param nodes the node ids, in order; at least one
     * @param topology the topology that broadcast suggests
     * @param clients the client load
     * @param keys the key settings
     * @param models the consistency models for transactions; at least one
     */
    public record Settings(
            List<String> nodes, Topology topology, Clients clients, Keys keys, Set<ConsistencyModel> models) {
        /** Copies the collections. */
        public Settings {
            nodes = List.copyOf(nodes);
            models = Collections.unmodifiableSet(EnumSet.copyOf(models));
        }

        /** Creates settings with the command line's defaults. */
        public Settings(List<String> nodes, Topology topology) {
            this(
                    nodes,
                    topology,
                    new Clients(nodes.size(), 5, 0, true),
                    new Keys(10, 16, 4),
                    EnumSet.of(ConsistencyModel.STRICT_SERIALIZABLE));
        }
    }

    /**
     * The client load, as far as workloads need to know it.
     *
     * @param workers the number of workers, at least 1
     * @param ratePerSecond the operations per second over all workers, or 0 for none
     * @param latencyMeanNanos the mean latency between servers
     * @param nodesStayUp whether the faults leave every node able to answer every request
     */
    public record Clients(int workers, double ratePerSecond, long latencyMeanNanos, boolean nodesStayUp) {
        /** Creates the settings of a run in which nodes may be down. */
        public Clients(int workers, double ratePerSecond, long latencyMeanNanos) {
            this(workers, ratePerSecond, latencyMeanNanos, false);
        }
    }

    /** Returns all names, sorted. */
    public static SequencedSet<String> names() {
        return new TreeSet<>(BY_NAME.keySet());
    }

    /** Creates the named workload for one run, or returns empty if there is no such workload. */
    public static Optional<WorkloadSpec<?, ?>> create(String name, Settings settings) {
        return Optional.ofNullable(BY_NAME.get(name)).map(factory -> factory.apply(settings));
    }
}
