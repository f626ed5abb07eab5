package dev.gyre.raft;

import dev.gyre.core.NodeContext;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.Limits;
import dev.gyre.raft.core.RaftSettings;

/**
 * How much of a log one message of the host can carry. What does not fit would be skipped by its receiver and sent again for ever, and with it all that is behind it.
 *
 * @param bytes of a message; see {@link NodeContext#maxMessageBytes}
 */
record MessageSizeLimit(int bytes) {
    /** For all around the entries: names, numbers, the type of the message. */
    private static final int ENVELOPE_BYTES = 4 << 10;

    /** An entry of a few bytes is written with its term, its number and the name of its node: in up to so many times the bytes that it counts. */
    private static final int SMALL_ENTRY_FACTOR = 4;

    /** The same options, with entries, batches and parts of snapshots that fit. */
    <E> RaftOptions<E> fit(RaftOptions<E> options) {
        int room = bytes - ENVELOPE_BYTES;
        int asText = room / 4 * 3; // Base64
        var settings = options.settings();
        var limits = settings.limits();
        var compaction = settings.compaction();
        var fitting = new Limits(
                Math.min(limits.maxEntryBytes(), options.codec().isJson() ? room : asText),
                Math.min(limits.maxBatchBytes(), room / SMALL_ENTRY_FACTOR),
                limits.maxInFlightMessages(),
                limits.maxInFlightBytes(),
                limits.maxUncommittedBytes(),
                limits.maxWaitingReads());
        var chunks = new Compaction(
                compaction.snapshotAfterBytes(), compaction.retainedBytes(), Math.min(compaction.chunkBytes(), asText));
        return options.settings(new RaftSettings(settings.timing(), fitting, chunks, settings.leaseDrift()));
    }

    /** The reason to refuse an entry of so many bytes. */
    static String tooLarge(long bytes, long max) {
        return "it can never be taken: it has " + bytes + " bytes, and an entry at most " + max
                + ". Propose it in parts, or keep it elsewhere and propose where";
    }
}
