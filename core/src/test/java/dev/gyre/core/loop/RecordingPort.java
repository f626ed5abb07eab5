package dev.gyre.core.loop;

import dev.gyre.core.Authorizer;
import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.codec.PayloadTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A host that records sent messages, and whose clock only the test advances. */
final class RecordingPort implements HostPort {
    /** A message that the node has sent. */
    record Sent(String dest, OptionalLong msgId, OptionalLong inReplyTo, Object payload) {}

    final List<Sent> sent = new ArrayList<>();
    final List<Runnable> later = new ArrayList<>();
    final List<Throwable> failures = new ArrayList<>();
    private final RandomGenerator random = new SplittableRandom(1);
    private final Storage storage = new MemoryStorage();
    private long nowNanos;
    Authorizer authorizer = Authorizer.BY_ROLE;
    boolean authenticatesClients;

    void advanceMillis(long millis) {
        nowNanos += millis * 1_000_000;
    }

    /** The messages sent since the last call. */
    List<Sent> take() {
        var taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    @Override
    public void failed(Throwable failure) {
        failures.add(failure);
    }

    @Override
    public boolean knowsNode(String id) {
        return id.equals("cache0");
    }

    @Override
    public Authorizer authorizer() {
        return authorizer;
    }

    @Override
    public boolean authenticatesClients() {
        return authenticatesClients;
    }

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public long wallClockNanos() {
        return nowNanos;
    }

    @Override
    public void performLater(Runnable action) {
        later.add(action);
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public Storage storage() {
        return storage;
    }

    @Override
    public <T> Promise<T> background(Callable<T> work, @Nullable Object request) {
        return Promise.of(Outcome.attempt(work));
    }

    @Override
    public <M> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types) {
        sent.add(new Sent(dest, msgId, inReplyTo, payload));
    }
}
