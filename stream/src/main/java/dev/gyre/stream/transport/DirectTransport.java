package dev.gyre.stream.transport;

import dev.gyre.core.NodeContext;
import dev.gyre.core.link.LinkMessage;
import dev.gyre.core.log.SafeLogger;
import java.util.Optional;
import java.util.function.IntFunction;
import org.slf4j.Logger;

/**
 * A frame transport that sends each frame as one message. It relies on the host for reliability and order, and so has
 * no state. Frames of earlier generations are left for the receiver to drop.
 */
final class DirectTransport implements FrameTransport {
    private static final Logger log = SafeLogger.of(DirectTransport.class);

    private final NodeContext<?, ?> node;
    private final Sender sender;
    private final Receiver receiver;

    /** The number of this node's worker, which is known by the time that it is registered. */
    private int workerId;

    DirectTransport(Context context) {
        this.node = context.node();
        this.sender = context.sender();
        this.receiver = context.receiver();
    }

    @Override
    public void send(int worker, Frame frame) {
        sender.sendFrame(node.nodeIds().get(worker), workerId, frame);
    }

    @Override
    public void receiveFrame(String src, int from, Frame frame) {
        receiver.receive(from, frame);
    }

    @Override
    public void receiveLinkMessage(String src, LinkMessage message) {
        log.warn(
                "{}: {} uses links, but this node sends frames directly: configure the same transport on all nodes",
                node.nodeId(),
                src);
    }

    @Override
    public void setIncarnation(long incarnation) {
        workerId = node.nodeIds().indexOf(node.nodeId());
    }

    @Override
    public void beginGeneration(long generation, IntFunction<Optional<Long>> incarnations) {}

    @Override
    public void tick() {}

    @Override
    public boolean sharesDisk() {
        return true;
    }
}
