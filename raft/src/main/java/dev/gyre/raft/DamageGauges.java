package dev.gyre.raft;

import dev.gyre.core.Monitoring;
import java.util.List;
import java.util.TreeSet;
import java.util.function.DoubleConsumer;

/** The gauges for the condition of a group's files at this node. */
final class DamageGauges {
    private final TreeSet<String> found;
    private final DoubleConsumer foundGauge;
    private final DoubleConsumer damagesGauge;
    private final DoubleConsumer lackingGauge;

    /** @param atStart what was damaged when the node started */
    DamageGauges(Monitoring monitoring, String group, List<String> atStart) {
        found = new TreeSet<>(atStart);
        foundGauge =
                monitoring.gauge("raft_damages_found", "Damaged places found in the files since the start.", group);
        damagesGauge = monitoring.gauge("raft_damages", "Damaged places in files that are still in use.", group);
        lackingGauge =
                monitoring.gauge("raft_lacking_entries", "Entries that this node has lost and not yet fetched.", group);
    }

    /**
     * Updates the gauges.
     *
     * @param damages what is damaged, and in use until a snapshot covers it
     * @param lacking the number of entries that the disk has lost and the other nodes have not sent yet
     */
    void update(List<String> damages, long lacking) {
        found.addAll(damages);
        foundGauge.accept(found.size());
        damagesGauge.accept(damages.size());
        lackingGauge.accept((double) lacking);
    }
}
