package dev.gyre.raft;

import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.RaftCore;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.wire.Proposal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A group at one node begins with what its log holds, and tells people if that is less than it was. */
final class CoreStarterAndDamageReporter {
    private static final Logger log = LoggerFactory.getLogger(CoreStarterAndDamageReporter.class);

    private final String label;
    private @Nullable DamageGauges gauges;
    private boolean isLacking;

    /** @param label who this is, for the log */
    CoreStarterAndDamageReporter(String label) {
        this.label = label;
    }

    <E> RaftCore<Proposal<E>> core(
            RaftOptions<E> options,
            GroupMultiplexer part,
            PersistedState<Proposal<E>> state,
            LogStorage<Proposal<E>> storage) {
        long last = state.snapshot().last().index() + state.entries().size();
        log.info(
                "{}: starts in term {} behind entry {}, {}",
                label,
                state.hardState().term(),
                last,
                options.durability().isDurable() ? "durable on its storage" : "IN MEMORY: nothing outlives this node");
        var core = new RaftCore<Proposal<E>>(
                part.node().nodeId(),
                options.settings(),
                proposal -> proposal.bytes().length,
                part.node().random(),
                state,
                part.node().nowNanos());
        core.recordFounders();
        storage.damages().forEach(damage -> log.warn("{}: DAMAGE on the disk: {}", label, damage));
        gauges = new DamageGauges(part.node().monitoring(), options.group(), storage.damages());
        var lacksUpTo = storage.lacksUpTo();
        isLacking = lacksUpTo.index() > 0;
        if (isLacking) {
            if (storage.knowsMembers()) {
                core.lacksNoMembersUpTo(lacksUpTo);
            } else {
                core.lacksUpTo(lacksUpTo);
            }
            log.warn(
                    "{}: the disk LOST ENTRIES behind {}, up to {}, which were synced. This node takes them from the others, and does not lead before it has them. Look after the disk",
                    label,
                    last,
                    lacksUpTo);
        }
        return core;
    }

    /** Called from time to time. */
    void tell(RaftCore<?> core, LogWriter<?> disk) {
        long end = core.lacksUpTo().index();
        long missing = end == 0 ? 0 : Math.max(1, end - core.status().last().index());
        Objects.requireNonNull(gauges).update(disk.damages(), missing);
        if (isLacking && core.lacksUpTo().index() == 0) {
            isLacking = false;
            log.info("{}: has all entries again that the disk lost, but for those that were never committed", label);
        }
    }
}
