package com.example.checked;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.Service;
import dev.gyre.core.simulation.Invariants;

/** An echo service that reads the real clock, and breaks its invariant at the third request. */
public final class CountingEcho implements Service<CountingEcho.Msg, Void> {
    final long[] started = {System.nanoTime()};
    private int served;

    public sealed interface Msg {
        record Echo(String echo) implements Msg {}

        record EchoOk(String echo) implements Msg {}
    }

    /** Declares an invariant that breaks a request earlier. */
    public static final class Strict {
        private Strict() {}

        public static Invariants<CountingEcho> invariants() {
            return Invariants.of(CountingEcho.class).always("at most one", node -> node.served <= 1);
        }
    }

    static Invariants<CountingEcho> invariants() {
        return Invariants.of(CountingEcho.class).always("at most two", node -> node.served <= 2);
    }

    @Override
    public void step(Event<Msg, Void> event, Network<Msg> network) {
        if (event instanceof Event.Received<Msg, Void>(var message)
                && message.payload() instanceof Msg.Echo(var text)) {
            served++;
            network.reply(message, new Msg.EchoOk(text));
        }
    }
}
