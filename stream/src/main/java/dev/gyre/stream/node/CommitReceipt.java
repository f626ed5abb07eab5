package dev.gyre.stream.node;

import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.log.SafeLogger;
import org.slf4j.Logger;

/**
 * An empty file whose name says that this node's sinks have committed the output of a suspension, so that the node can
 * confirm that after a restart. Nothing waits for the file: if it is lost, the output merely counts as unconfirmed.
 *
 * @param clusterId distinguishes the jobs that share the storage
 */
record CommitReceipt(Storage storage, String clusterId, long snapshot) {
    private static final Logger log = SafeLogger.of(CommitReceipt.class);

    private String prefix() {
        return "output-committed-" + clusterId + "-";
    }

    boolean exists() {
        return storage.list().contains(prefix() + snapshot);
    }

    /** Stores this receipt in place of the job's earlier one. */
    void store() {
        try {
            storage.list().stream().filter(name -> name.startsWith(prefix())).forEach(storage::delete);
            storage.open(prefix() + snapshot).close();
            var unused = storage.sync();
        } catch (StorageException e) {
            log.warn("this node will not be able to confirm the output of snapshot {} after a restart", snapshot, e);
        }
    }
}
