package dev.gyre.maelstrom.analyze;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.RpcError;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.workloads.engine.HistoryEvent;

/**
 * One client event of a history file.
 *
 * @param where its position, for error messages, such as {@code history.edn:3:1}
 * @param type whether the operation starts, or how it ended
 * @param process the logical process
 * @param function the kind of operation
 * @param atNanos the time of the event
 * @param error the error of a failed or unknown operation; meaningless for other types
 * @param value the input or the result, in the file's representation
 * @param details further fields that a workload may need
 */
record HistoryLine<V>(
        String where,
        HistoryEvent.Type type,
        int process,
        String function,
        long atNanos,
        RpcError error,
        V value,
        ObjectNode details) {
    /** Returns an exception for a problem in this line. */
    UnreadableFile wrong(String problem) {
        return new UnreadableFile(where + ": " + problem);
    }
}
