package dev.gyre.stream.state;

/**
 * The keys of the next records, whose state on disk is read into memory together. A disk serves many concurrent reads in
 * about the time of one, whereas records would wait for each in turn. Loading changes no state, and may leave keys out.
 */
public interface KeyLoader {
    /** Adds a key of a group, which must be of the same operator as the one that created this loader. */
    void add(GroupState group, Object key);

    /** Reads the state of the keys, and returns when that is done. The groups must not have been used since they were added. */
    void load();
}
