package dev.gyre.stream.state;

import dev.gyre.stream.codec.Types;

/** The keyed state of one operator at one worker, as a {@link HeapWatch} sees it. */
public interface SizedState {
    /** Returns the name of the operator. */
    String name();

    /** Estimates the size of the state in a snapshot, in bytes. This serializes a part of it, and so is slow. */
    long estimateBytes(Types types);
}
