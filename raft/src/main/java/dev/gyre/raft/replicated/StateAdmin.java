package dev.gyre.raft.replicated;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import java.util.Optional;

/** The part of the {@link Admin} protocol that needs access to the replicated state. */
interface StateAdmin {
    /** The behaviour of a service that keeps its state to itself. */
    StateAdmin NONE = new StateAdmin() {
        @Override
        public Promise<Admin> serve(Admin request) {
            throw new RpcError(
                    ErrorCode.NOT_SUPPORTED,
                    "this service manages its own state, so it cannot be backed up or restored with these requests;"
                            + " only a ReplicatedNode can");
        }

        @Override
        public long sizeBytes() {
            return 0;
        }

        @Override
        public Optional<Long> quotaBytes() {
            return Optional.empty();
        }
    };

    /** Serves a request that is a step of a backup or a restore. */
    Promise<Admin> serve(Admin request);

    /** Returns the size of the state as the quota counts it, or 0 if it is not known. */
    long sizeBytes();

    Optional<Long> quotaBytes();
}
