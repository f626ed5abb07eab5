package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;

/** Creates the outcomes and errors that all stores in this package have in common. */
final class StoreOutcomeFactory {
    private StoreOutcomeFactory() {}

    static void checkPart(long offset, int length) {
        if (offset < 0 || length < 0) {
            throw new IllegalArgumentException(
                    "the offset and length of a read must not be negative, but were " + offset + " and " + length);
        }
    }

    static <T> Outcome<T> failed(ErrorCode code, String text) {
        return new Outcome.Failed<>(new RpcError(code, text));
    }

    static RpcError exists(String name) {
        return new RpcError(ErrorCode.KEY_ALREADY_EXISTS, "snapshot object " + name + " already exists");
    }

    static RpcError missing(String name) {
        return new RpcError(ErrorCode.KEY_DOES_NOT_EXIST, "snapshot object " + name + " does not exist");
    }

    static RpcError damaged(String name, long offset, String problem) {
        return RpcError.definite(SnapshotStore.DAMAGED, name + " is damaged at offset " + offset + ": " + problem);
    }

    static <T> Outcome<T> tooShort(String name, long size, long offset, int length) {
        return failed(
                ErrorCode.PRECONDITION_FAILED,
                "cannot read " + length + " bytes at offset " + offset + " of " + name + ", which has " + size
                        + " bytes");
    }
}
