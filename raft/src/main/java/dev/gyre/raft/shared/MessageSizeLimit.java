package dev.gyre.raft.shared;

import dev.gyre.core.NodeContext;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.Limits;
import dev.gyre.raft.core.RaftSettings;

/**
 * The limit that the host's message size puts on entries, batches and snapshot chunks. An oversized message would be
 * dropped by its receiver and resent forever, blocking everything after it.
 *
 * @param bytes the size of the largest message; see {@link NodeContext#maxMessageBytes}
 */
public record MessageSizeLimit(int bytes) {
    /** Room for everything but the entries: names, indices and the type of the message. */
    private static final int ENVELOPE_BYTES = 4 << 10;

    /** A tiny entry is sent with its term, ticket and origin, which can take this many times its counted size. */
    private static final int SMALL_ENTRY_FACTOR = 4;

    /** Returns the total counted size of the entries that always fit into a message. */
    int batchBytes() {
        return (bytes - ENVELOPE_BYTES) / SMALL_ENTRY_FACTOR;
    }

    /** Returns the options with their size limits lowered, where necessary, to fit into a message. */
    public <E> RaftOptions<E> fit(RaftOptions<E> options) {
        int room = bytes - ENVELOPE_BYTES;
        int asText = room / 4 * 3; // Base64
        var settings = options.settings();
        var limits = settings.limits();
        var compaction = settings.compaction();
        var fitting = new Limits(
                Math.min(limits.maxEntryBytes(), options.codec().isJson() ? room : asText),
                Math.min(limits.maxBatchBytes(), batchBytes()),
                limits.maxInFlightMessages(),
                limits.maxInFlightBytes(),
                limits.maxUncommittedBytes(),
                limits.maxWaitingReads());
        var chunks = new Compaction(
                compaction.snapshotAfterBytes(), compaction.retainedBytes(), Math.min(compaction.chunkBytes(), asText));
        return options.settings(new RaftSettings(settings.timing(), fitting, chunks, settings.leaseDrift()));
    }
}
