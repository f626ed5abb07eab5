package dev.gyre.replica.thread;

import dev.gyre.core.Promise;
import dev.gyre.net.NetClientOptions;
import dev.gyre.net.client.Binding;
import dev.gyre.replica.client.Transport;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** The transport of one client on a real network, which uses the shared {@link NetTransport}. */
public final class RemoteTransport implements Transport, AutoCloseable {
    private final NetTransport shared;
    private final Binding binding;

    private final AtomicBoolean isClosed = new AtomicBoolean();

    /** @throws IllegalArgumentException if an address is malformed, or the expected id does not suit the group */
    public RemoteTransport(String addresses, String group, NetClientOptions options) {
        binding = Binding.of(options.expectedId(), group);
        shared = NetTransport.open(addresses, options);
    }

    private RemoteTransport(NetTransport shared, Binding binding) {
        this.shared = shared;
        this.binding = binding;
    }

    @Override
    public Transport inGroup(String name) {
        return new RemoteTransport(shared, binding.inGroup(name));
    }

    /** Returns a new bridge to the thread of this transport. */
    public FutureBridge newBridge() {
        return shared.newBridge();
    }

    @Override
    public Promise<Wire> call(Wire.Request request, Duration timeout) {
        return shared.send(binding, request, timeout, false);
    }

    @Override
    public Promise<Wire> ask(Wire.Request request, Duration timeout) {
        return shared.send(binding, request, timeout, true);
    }

    @Override
    public Duration attemptTimeout() {
        return shared.attemptTimeout();
    }

    @Override
    public Runnable after(Duration delay, Runnable action) {
        return shared.scheduler().after(delay, action);
    }

    @Override
    public void soon(Runnable action) {
        shared.scheduler().soon(action);
    }

    @Override
    public long nowNanos() {
        return shared.scheduler().nowNanos();
    }

    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            shared.close();
        }
    }
}
