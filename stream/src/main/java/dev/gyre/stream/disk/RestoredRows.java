package dev.gyre.stream.disk;

import dev.gyre.stream.rows.Outlines;
import dev.gyre.stream.rows.Preamble;
import dev.gyre.stream.rows.RowsReference;
import dev.gyre.stream.state.DiskState;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** The rows of a snapshot, while the tables that are restored from its outlines claim, copy or convert them. */
public final class RestoredRows {
    final RowStore store;
    final DiskState.Trust trust;
    final RowRewriter rewriter;

    private final Outlines outlines;
    private final TreeSet<Long> claimed = new TreeSet<>();

    /** Creates the rows in {@code store} to which {@code outlines} refer. */
    public RestoredRows(RowStore store, Outlines outlines, DiskState.Trust trust) {
        this.store = store;
        this.outlines = outlines;
        this.trust = trust;
        this.rewriter = new RowRewriter(store, outlines);
    }

    Preamble preambleOf(RowsReference reference) {
        return outlines.preambleOf(reference);
    }

    void claim(RowsReference reference) {
        claimed.add(reference.range());
        claimed.add(reference.pageRange());
    }

    /** Returns the ranges with which the restored tables continue. The owner of the store has to delete all others. */
    public SortedSet<Long> claimed() {
        return Collections.unmodifiableSortedSet(claimed);
    }

    /** Copies or converts a portion of the rows that cannot stay where they are. Returns its size, or 0 if none are left. */
    public long rewriteSome() {
        return rewriter.step();
    }
}
