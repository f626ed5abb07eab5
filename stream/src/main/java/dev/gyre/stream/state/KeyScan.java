package dev.gyre.stream.state;

import java.util.function.ObjIntConsumer;

/** A pass over the keys of an {@link OrderedStore}, in portions. It may miss keys that are added meanwhile. */
public interface KeyScan {
    /**
     * Passes the next keys to {@code action}, with their hashes. The action may select its key and change its state.
     *
     * @param max the most keys, at least 1
     * @return false if the pass is complete
     */
    boolean next(int max, ObjIntConsumer<Object> action);
}
