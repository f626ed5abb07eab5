package dev.gyre.stream.checkpoint;

import dev.gyre.core.Promise;
import dev.gyre.stream.rows.GroupPortions;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The serialized key groups of one operator that a worker has yet to load. Each is a chain of sections: the whole state,
 * followed by changes. A chain is either in memory from the start, or is fetched shortly before its turn, so that a
 * state larger than the heap can be restored.
 */
final class StoredGroups {
    /** The bytes that are fetched ahead of their use: enough to keep a store busy, and little even for a small heap. */
    static final long READ_AHEAD_BYTES = 4 << 20;

    /** The most groups that are fetched ahead, which bounds the concurrent reads. */
    private static final int READ_AHEAD_GROUPS = 64;

    /** The most rows of a key group that are read at a time: worth a request, and decoded within tens of milliseconds. */
    static final int PORTION_BYTES = 512 << 10;

    private final TreeMap<Integer, Chain> chains = new TreeMap<>();

    /** Starts reading the sections of a chain, and passes them on unless the read fails. */
    @FunctionalInterface
    interface Fetcher {
        void fetch(Consumer<List<byte[]>> onRead);
    }

    /** A reader of the rows of a group whose chain is only an outline. */
    @FunctionalInterface
    interface Expander {
        /** Returns a fetcher for each portion. Each must have delivered before the iterator is used again. */
        Iterator<Fetcher> portions(byte[] outline);
    }

    /** Returns a fetcher for each portion of a group, which passes a read and its receiver to {@code delivery}. */
    static Iterator<Fetcher> fetchers(
            GroupPortions portions, BiConsumer<Promise<byte[]>, Consumer<List<byte[]>>> delivery) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return portions.hasMore();
            }

            @Override
            public Fetcher next() {
                return onRead -> delivery.accept(portions.next(PORTION_BYTES), onRead);
            }
        };
    }

    private static final class Chain {
        Optional<Expander> expander = Optional.empty();

        /** Null if the chain is in memory from the start. */
        @Nullable Fetcher fetcher;

        long bytes;
        boolean isRequested;

        /** Empty until they have arrived. */
        List<byte[]> sections = new ArrayList<>();

        void request() {
            if (fetcher != null && !isRequested) {
                isRequested = true;
                fetcher.fetch(read -> sections = read);
            }
        }
    }

    /** Appends a section to the chain of a group. */
    void add(int group, byte[] section) {
        chains.computeIfAbsent(group, first -> new Chain()).sections.add(section);
    }

    /** Adds the whole chain of a group, which has the given size and is fetched when it is needed. */
    void addLater(int group, long bytes, Fetcher fetcher, Optional<Expander> expander) {
        var chain = new Chain();
        chain.fetcher = fetcher;
        chain.bytes = bytes;
        chain.expander = expander;
        chains.put(group, chain);
    }

    Optional<Expander> expander(int group) {
        return chain(group).expander;
    }

    boolean has(int group) {
        return chains.containsKey(group);
    }

    /** Returns the lowest group from {@code group} on. */
    Optional<Integer> firstFrom(int group) {
        return Optional.ofNullable(chains.ceilingKey(group));
    }

    /** Returns whether the chain of a group is in memory. It is requested if not, and so are those that follow. */
    boolean fetch(int group) {
        long ahead = 0;
        int count = 0;
        for (var chain : chains.tailMap(group).values()) {
            if (chain.fetcher == null || ahead >= READ_AHEAD_BYTES || count++ == READ_AHEAD_GROUPS) {
                break;
            }
            chain.request();
            ahead += chain.bytes;
        }
        return !chain(group).sections.isEmpty();
    }

    /** Returns a {@linkplain #fetch fetched} chain, and keeps it in memory only if it cannot be fetched again. */
    List<byte[]> peek(int group) {
        var chain = chain(group);
        var sections = chain.sections;
        if (chain.fetcher != null) {
            chain.sections = List.of();
            chain.isRequested = false;
        }
        return sections;
    }

    void remove(int group) {
        chains.remove(group);
    }

    private Chain chain(int group) {
        return Optional.ofNullable(chains.get(group)).orElseThrow();
    }
}
