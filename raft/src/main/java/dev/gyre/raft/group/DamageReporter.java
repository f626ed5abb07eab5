package dev.gyre.raft.group;

import dev.gyre.core.Monitoring;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.core.Position;
import java.util.List;
import java.util.TreeSet;
import java.util.function.DoubleConsumer;
import org.slf4j.Logger;

/** The log lines and gauges for damage to a group's files at this node, and for the entries that it has cost. */
final class DamageReporter {
    private static final Logger log = SafeLogger.of(DamageReporter.class);

    private final String label;
    private final TreeSet<String> found;
    private final DoubleConsumer foundGauge;
    private final DoubleConsumer damagesGauge;
    private final DoubleConsumer lackingGauge;
    private boolean isLacking;

    /**
     * Logs the damage that was found when the log was opened.
     *
     * @param label the node and the group, for log lines
     */
    DamageReporter(String label, Monitoring monitoring, String group, List<String> damages) {
        this.label = label;
        damages.forEach(damage -> log.warn("{}: DAMAGE on the disk: {}", label, damage));
        found = new TreeSet<>(damages);
        foundGauge =
                monitoring.gauge("raft_damages_found", "Damaged places found in the files since the start.", group);
        damagesGauge = monitoring.gauge("raft_damages", "Damaged places in files that are still in use.", group);
        lackingGauge =
                monitoring.gauge("raft_lacking_entries", "Entries that this node has lost and not yet fetched.", group);
    }

    /**
     * Logs that the synced entries after {@code lastIndex} are lost, unless {@code lacksUpTo} is the start of the log.
     */
    void reportLoss(long lastIndex, Position lacksUpTo) {
        isLacking = lacksUpTo.index() > 0;
        if (isLacking) {
            log.warn(
                    "{}: the disk LOST ENTRIES that had been synced: those after {}, up to {}. This node fetches them"
                            + " from the others and does not lead until it has them. Check the disk",
                    label,
                    lastIndex,
                    lacksUpTo);
        }
    }

    /**
     * Updates the gauges, and logs when the lost entries have been recovered.
     *
     * @param damages the damage in files that are in use until a snapshot covers them
     * @param lacking the number of lost entries that the other nodes have not sent yet
     */
    void update(List<String> damages, long lacking) {
        found.addAll(damages);
        foundGauge.accept(found.size());
        damagesGauge.accept(damages.size());
        lackingGauge.accept((double) lacking);
        if (isLacking && lacking == 0) {
            isLacking = false;
            log.info("{}: all committed entries that the disk had lost have been recovered", label);
        }
    }
}
