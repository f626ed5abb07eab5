package dev.gyre.bench.bugs;

import dev.gyre.bench.bugs.cache.CacheApplication;
import dev.gyre.bench.bugs.cache.CacheBug;
import dev.gyre.bench.bugs.counter.CounterBug;
import dev.gyre.bench.bugs.counter.CounterNode;
import dev.gyre.bench.bugs.gossip.GossipBug;
import dev.gyre.bench.bugs.gossip.GossipNode;
import dev.gyre.bench.bugs.ids.IdsBug;
import dev.gyre.bench.bugs.ids.IdsNode;
import dev.gyre.bench.bugs.isr.IsrBug;
import dev.gyre.bench.bugs.isr.IsrExtraBug;
import dev.gyre.bench.bugs.isr.IsrNode;
import dev.gyre.bench.bugs.ledger.LedgerApplication;
import dev.gyre.bench.bugs.ledger.LedgerBug;
import dev.gyre.bench.bugs.log.LogBug;
import dev.gyre.bench.bugs.log.LogExtraBug;
import dev.gyre.bench.bugs.log.LogNode;
import dev.gyre.bench.bugs.paxos.PaxosBug;
import dev.gyre.bench.bugs.paxos.PaxosExtraBug;
import dev.gyre.bench.bugs.paxos.PaxosNode;
import dev.gyre.bench.bugs.percolator.PercolatorBug;
import dev.gyre.bench.bugs.percolator.PercolatorExtraBug;
import dev.gyre.bench.bugs.percolator.PercolatorNode;
import dev.gyre.bench.bugs.raft.RaftBug;
import dev.gyre.bench.bugs.raft.RaftExtraBug;
import dev.gyre.bench.bugs.raft.RaftNode;
import dev.gyre.bench.bugs.reconfig.ReconfigBug;
import dev.gyre.bench.bugs.reconfig.ReconfigExtraBug;
import dev.gyre.bench.bugs.reconfig.ReconfigNode;
import dev.gyre.bench.bugs.registry.RegistryBug;
import dev.gyre.bench.bugs.registry.RegistryNode;
import dev.gyre.bench.bugs.shard.ShardApplication;
import dev.gyre.bench.bugs.shard.ShardBug;
import dev.gyre.bench.bugs.store.StoreBug;
import dev.gyre.bench.bugs.store.StoreNode;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.bench.bugs.twophase.TwoPhaseBug;
import dev.gyre.bench.bugs.twophase.TwoPhaseNode;
import dev.gyre.bench.bugs.txn.TxnBug;
import dev.gyre.bench.bugs.txn.TxnNode;
import dev.gyre.bench.bugs.vr.VrBug;
import dev.gyre.bench.bugs.vr.VrNode;
import dev.gyre.core.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A program to simulate: a service or an application with one of its bugs, or without any as a control. */
record Subject(Family family, Optional<Enum<?>> bug) {
    /** The parts of the benchmark. The search is never tuned with those that are held out. */
    enum BugSet {
        OLD,
        TUNING,
        HELD_OUT,
        PUBLISHED_TUNING,
        PUBLISHED_HELD_OUT,
        SECOND_HELD_OUT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * A program and its bugs in one set.
     *
     * @param program a service, or a class whose static field is an application
     */
    record Family(BugSet set, String workload, Class<?> program, Class<? extends Enum<?>> bugs) {}

    private static final List<Family> CATALOGUE = List.of(
            new Family(BugSet.OLD, "lin-kv", RaftNode.class, RaftBug.class),
            new Family(BugSet.OLD, "txn-list-append", TxnNode.class, TxnBug.class),
            new Family(BugSet.OLD, "g-set", GossipNode.class, GossipBug.class),
            new Family(BugSet.OLD, "pn-counter", CounterNode.class, CounterBug.class),
            new Family(BugSet.OLD, "kafka", LogNode.class, LogBug.class),
            new Family(BugSet.OLD, "unique-ids", IdsNode.class, IdsBug.class),
            new Family(BugSet.TUNING, "lin-kv", VrNode.class, VrBug.class),
            new Family(BugSet.TUNING, "txn-list-append", PercolatorNode.class, PercolatorBug.class),
            new Family(BugSet.HELD_OUT, "lin-kv", PaxosNode.class, PaxosBug.class),
            new Family(BugSet.HELD_OUT, "txn-list-append", TwoPhaseNode.class, TwoPhaseBug.class),
            new Family(BugSet.PUBLISHED_TUNING, "txn-list-append", StoreNode.class, StoreBug.class),
            new Family(BugSet.PUBLISHED_TUNING, "lin-kv", ReconfigNode.class, ReconfigBug.class),
            new Family(BugSet.PUBLISHED_HELD_OUT, "txn-list-append", RegistryNode.class, RegistryBug.class),
            new Family(BugSet.PUBLISHED_HELD_OUT, "lin-kv", IsrNode.class, IsrBug.class),
            new Family(BugSet.SECOND_HELD_OUT, "lin-kv", RaftNode.class, RaftExtraBug.class),
            new Family(BugSet.SECOND_HELD_OUT, "lin-kv", ReconfigNode.class, ReconfigExtraBug.class),
            new Family(BugSet.SECOND_HELD_OUT, "lin-kv", PaxosNode.class, PaxosExtraBug.class),
            new Family(BugSet.SECOND_HELD_OUT, "lin-kv", IsrNode.class, IsrExtraBug.class),
            new Family(BugSet.SECOND_HELD_OUT, "txn-list-append", PercolatorNode.class, PercolatorExtraBug.class),
            new Family(BugSet.SECOND_HELD_OUT, "kafka", LogNode.class, LogExtraBug.class),
            new Family(BugSet.SECOND_HELD_OUT, "lin-kv", CacheApplication.class, CacheBug.class),
            new Family(BugSet.SECOND_HELD_OUT, "lin-kv", ShardApplication.class, ShardBug.class),
            new Family(BugSet.SECOND_HELD_OUT, "txn-list-append", LedgerApplication.class, LedgerBug.class));

    /** Returns one subject for each bug. */
    static List<Subject> bugs() {
        return CATALOGUE.stream()
                .flatMap(family -> Stream.<Enum<?>>of(family.bugs().getEnumConstants())
                        .map(bug -> new Subject(family, Optional.of(bug))))
                .toList();
    }

    /** Returns one subject for each correct program of each set. */
    static List<Subject> controls() {
        return CATALOGUE.stream()
                .map(family -> new Subject(family, Optional.empty()))
                .toList();
    }

    /** Returns the name of the bug, or for a control the prefix of its program's bugs. */
    String name() {
        return bug.map(PlantedBug::nameOf).orElseGet(() -> PlantedBug.prefixOf(family.bugs()));
    }

    Class<?> program() {
        return family.program();
    }

    boolean isApplication() {
        return !Service.class.isAssignableFrom(program());
    }

    /** Returns the arguments of every node. */
    List<String> arguments() {
        return bug.map(PlantedBug::nameOf).stream().toList();
    }

    /** Returns the lines that switch the bug on, such as {@code Leader.java:70}, given the root of the sources. */
    List<String> faultyLines(Path sources) throws IOException {
        var test = bug.map(planted -> "(" + family.bugs().getSimpleName() + "." + planted.name() + ")");
        var found = new ArrayList<String>();
        try (var files = Files.list(sources.resolve(program().getPackageName().replace('.', '/')))) {
            for (var file : files.sorted().toList()) {
                var lines = Files.readAllLines(file);
                for (int i = 0; i < lines.size(); i++) {
                    if (test.filter(lines.get(i)::contains).isPresent()) {
                        found.add(file.getFileName() + ":" + (i + 1));
                    }
                }
            }
        }
        return found;
    }
}
