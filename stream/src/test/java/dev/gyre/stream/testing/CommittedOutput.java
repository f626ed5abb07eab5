package dev.gyre.stream.testing;

import dev.gyre.stream.api.Sink;
import java.util.List;

/** A transactional sink in memory, for simulations in other packages. */
public final class CommittedOutput<T> {
    private final MemorySink<T> sink = new MemorySink<>();

    public Sink<T> sink() {
        return sink;
    }

    public List<T> records() {
        return sink.committed();
    }
}
