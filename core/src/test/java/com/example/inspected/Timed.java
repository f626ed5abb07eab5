package com.example.inspected;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.Service;

/** A service that reads the real clock. */
public final class Timed<M> implements Service<M, Void> {
    long lastNanos;

    private final M reply;

    public Timed(M reply) {
        this.reply = reply;
    }

    @Override
    public void step(Event<M, Void> event, Network<M> network) {
        if (event instanceof Event.Received(var message)) {
            lastNanos = System.nanoTime();
            network.reply(message, reply);
        }
    }
}
