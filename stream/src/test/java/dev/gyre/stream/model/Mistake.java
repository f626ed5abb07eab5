package dev.gyre.stream.model;

/** A faulty version of one operator. The job must reject it, and the right version must then resume. */
enum Mistake {
    NULL_RECORD,
    ROW_TYPE,
    BROADCAST_KEY_TYPE,
    NEW_BROADCAST_READER,
    INSERTED_FILTER;

    /** Returns whether the manifest reveals it, so that the faulty job does not even start. */
    boolean isInManifest() {
        return this == NEW_BROADCAST_READER || this == INSERTED_FILTER;
    }
}
