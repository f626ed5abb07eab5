package dev.gyre.stream.state;

/** A copy of a section of changes, which a worker keeps so that a later snapshot can store it again. */
public interface KeptSection {
    /** Returns the bytes, which the caller must not change. */
    byte[] bytes();

    /** Frees the copy, which is not used afterwards. */
    void release();
}
