package dev.gyre.bench.bugs.percolator;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.Storage;
import java.util.function.Consumer;

/** The source of increasing timestamps. It reserves them on disk in ranges, and a restart abandons the current one. */
final class Oracle {
    private static final int RANGE_SIZE = 100;

    private final PlantedBug<PercolatorBug> bug;
    private final Journal<Long> journal;
    private long reserved;
    private long issued;

    Oracle(Storage storage, PlantedBug<PercolatorBug> bug) {
        this.bug = bug;
        journal = new Journal<>(storage, "timestamps", Long.class, Journal.Flaw.NONE, end -> reserved = end);
        issued = reserved;
    }

    void next(Consumer<Msg> reply) {
        if (issued == reserved) {
            reserved += RANGE_SIZE;
            journal.append(reserved);
        }
        var timestamp = new Msg.Timestamp(++issued);
        if (bug.is(PercolatorBug.RANGE_USED_BEFORE_SYNC)) {
            reply.accept(timestamp);
        } else {
            journal.whenDurable(() -> reply.accept(timestamp));
        }
    }
}
