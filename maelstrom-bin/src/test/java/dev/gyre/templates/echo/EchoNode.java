package dev.gyre.templates.echo;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.Service;
import dev.gyre.core.host.Node;

/** A node that replies to each request with the text that it received. */
public final class EchoNode implements Service<EchoNode.Msg, Void> {
    /** The messages. On the wire, the type of a message is the name of its record in snake case. */
    public sealed interface Msg {
        record Echo(String echo) implements Msg {}

        record EchoOk(String echo) implements Msg {}
    }

    @Override
    public void step(Event<Msg, Void> event, Network<Msg> network) {
        if (event instanceof Event.Received(var message) && message.payload() instanceof Msg.Echo(var text)) {
            network.reply(message, new Msg.EchoOk(text));
        }
    }

    public static void main(String[] args) {
        Node.run(Msg.class, EchoNode::new, args);
    }
}
