package dev.gyre.maelstrom.cli;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The nodes that {@code maelstrom new} can write. Their sources are in {@code src/test/java/dev/gyre/templates}, which
 * the build compiles and tests, and also packs as resources. Those that list no workload are selected by a
 * {@link Challenge}, or by {@code --roles}.
 */
// The list is unmodifiable, but Error Prone cannot see that from its type.
@SuppressWarnings("ImmutableEnumChecker")
enum NodeTemplate {
    ECHO("echo", "EchoNode", State.NONE, "it returns each text", "echo"),
    UNIQUE_IDS("uniqueids", "UniqueIdsNode", State.NONE, "it generates ids without coordination", "unique-ids"),
    BROADCAST("broadcast", "BroadcastNode", State.IN_MEMORY, "it spreads elements by gossip", "broadcast"),
    SET("gset", "SetNode", State.IN_MEMORY, "it replicates a set by gossip", "g-set"),
    COUNTER("counter", "CounterNode", State.IN_MEMORY, "it replicates a counter by gossip", "g-counter", "pn-counter"),
    KV("linkv", "KvNode", State.ON_RAFT, "it replicates a map with Raft", "lin-kv"),
    LOCK("linmutex", "LockNode", State.ON_RAFT, "it replicates a lock with Raft", "lin-mutex"),
    LOGS("kafka", "LogNode", State.ON_RAFT, "it replicates logs with Raft", "kafka"),
    LISTS("listappend", "TxnNode", State.ON_RAFT, "it orders transactions with Raft", "txn-list-append"),
    REGISTERS("rwregister", "TxnNode", State.ON_RAFT, "it orders transactions with Raft", "txn-rw-register"),
    TOTALS("keyedtotals", "TotalsNode", State.ON_RAFT, "it replicates totals with Raft", "keyed-totals"),
    WINDOWS(
            "windowedtotals",
            "WindowsNode",
            State.ON_RAFT,
            "it replicates totals with Raft, in windows that are closed by reads and not by a clock",
            "windowed-totals"),
    STAR_BROADCAST("starbroadcast", "BroadcastNode", State.IN_MEMORY, "it spreads batches of elements through a hub"),
    KV_COUNTER("kvcounter", "CounterNode", State.NONE, "it stores a counter in seq-kv"),
    OWNED_LOGS("ownedlogs", "LogNode", State.IN_MEMORY, "it keeps all logs on the first node"),
    AVAILABLE_REGISTERS(
            "availabletxn", "TxnNode", State.IN_MEMORY, "it commits transactions locally and replicates them later"),
    ROLES("linkv", "KvApplication", State.ON_RAFT, "stateless gateways call stores that replicate a map with Raft");

    /** Where a node keeps its state. */
    private enum State {
        NONE,
        IN_MEMORY,
        ON_RAFT
    }

    private final String folder;
    private final String className;
    private final State state;
    private final String summary;
    private final List<String> workloads;

    NodeTemplate(String folder, String className, State state, String summary, String... workloads) {
        this.folder = folder;
        this.className = className;
        this.state = state;
        this.summary = summary;
        this.workloads = List.of(workloads);
    }

    /** Returns the template for a workload, if there is one. */
    static Optional<NodeTemplate> of(String workload) {
        return Arrays.stream(values())
                .filter(template -> template.workloads.contains(workload))
                .findFirst();
    }

    /** Returns the resource folder of the sources. */
    String resources() {
        return "/templates/" + folder + "/";
    }

    /** Returns the package that the sources declare. */
    String packageName() {
        return "dev.gyre.templates." + folder;
    }

    /** Returns the simple name of the main class. */
    String className() {
        return className;
    }

    /** Returns the simple names of all classes except the test, with the main class first. */
    List<String> classNames() {
        return this == ROLES ? List.of(className, "Gateway", KV.className) : List.of(className);
    }

    /** Returns a clause that says how the node works and what it does not tolerate. */
    String summary() {
        return state == State.IN_MEMORY ? summary + ", in memory, so it tolerates partitions but not crashes" : summary;
    }

    /** Returns the artifacts that the node needs. */
    List<String> libraries() {
        var library = state == State.ON_RAFT ? "gyre-raft" : "gyre-core";
        return this == ROLES ? List.of(library, "gyre-net") : List.of(library);
    }

    /** Returns the flags that select a workload, with the guarantee that the node gives. */
    String workloadFlags(String workload) {
        return "-w " + workload + (this == AVAILABLE_REGISTERS ? " --consistency-models read-committed" : "");
    }

    /** Returns a value of {@code --nemesis} with the faults that the node tolerates. */
    String toleratedFaults() {
        return state == State.IN_MEMORY ? "without-crashes" : "all";
    }
}
