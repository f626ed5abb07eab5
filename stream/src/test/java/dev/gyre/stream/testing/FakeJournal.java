package dev.gyre.stream.testing;

import dev.gyre.stream.connector.ReadAhead;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A journal in memory that can be cut off, and whose client can be made to throw an error. */
final class FakeJournal implements RemoteJournal {
    private record Shard(String id, List<String> entries) {}

    private final TreeMap<String, Shard> shards = new TreeMap<>();
    private int created;
    private boolean isCut;
    private boolean isBroken;

    /** Creates a shard, in place of any other with its name. */
    synchronized FakeJournal create(String shard, String... entries) {
        shards.put(shard, new Shard("id-" + ++created, new ArrayList<>(List.of(entries))));
        return this;
    }

    synchronized void append(String shard, String... entries) {
        Optional.ofNullable(shards.get(shard)).orElseThrow().entries().addAll(List.of(entries));
    }

    synchronized void delete(String shard) {
        shards.remove(shard);
    }

    synchronized void cut() {
        isCut = true;
    }

    synchronized void restore() {
        isCut = false;
    }

    synchronized void breakClient() {
        isBroken = true;
    }

    /** Returns a source of all shards that exist. */
    synchronized RemoteSource source() {
        return new RemoteSource(this, List.copyOf(shards.keySet()), ReadAhead.ofBytes(ReadAhead.defaultBytes()));
    }

    @Override
    public synchronized Optional<Page> read(String name, long offset, long maxBytes) throws IOException {
        if (isBroken) {
            throw new NoClassDefFoundError("a class of the client");
        }
        if (isCut) {
            throw new IOException("no answer");
        }
        return Optional.ofNullable(shards.get(name)).map(shard -> {
            var page = new ArrayList<String>();
            long bytes = 0;
            for (long i = offset; i < shard.entries.size() && bytes < maxBytes; i++) {
                page.add(shard.entries.get((int) i));
                bytes += page.getLast().length();
            }
            return new Page(shard.id, page, shard.entries.size());
        });
    }
}
