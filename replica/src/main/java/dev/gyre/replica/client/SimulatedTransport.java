package dev.gyre.replica.client;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;

/** The transport of a client in a simulation. */
public final class SimulatedTransport implements Transport {
    private final SimulationRun<ReplicaProtocol> run;
    private final SimulatedClient<Wire> client;
    private String node;

    public SimulatedTransport(SimulationRun<ReplicaProtocol> run) {
        this.run = run;
        client = run.client(Wire.class);
        node = run.anyNode();
    }

    @Override
    public Promise<Wire> call(Wire.Request request, Duration timeout) {
        var target = node;
        var reply = client.call(target, request, timeout);
        reply.whenDone(outcome -> {
            if (!(outcome instanceof Outcome.Ok) && node.equals(target)) {
                // In turn rather than at random, which could miss the only running member many times.
                var nodes = run.nodeIds();
                node = nodes.get((nodes.indexOf(target) + 1) % nodes.size());
            }
        });
        return reply;
    }

    @Override
    public Runnable after(Duration delay, Runnable action) {
        return run.cancellableAfter(delay, action);
    }

    @Override
    public void soon(Runnable action) {
        run.after(Duration.ZERO, action);
    }

    @Override
    public long nowNanos() {
        return run.nowNanos();
    }
}
