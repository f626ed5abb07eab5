package dev.gyre.net;

import io.netty.buffer.ByteBuf;

/** What the node sends to itself: written and read as what it sends to others, so that no service gets used to less. For the node's thread. */
final class LoopbackLink extends SendQueue {
    private final String nodeId;
    private final InboundSink intake;
    private final ReadThrottle unbounded = new ReadThrottle(null);

    LoopbackLink(String nodeId, InboundSink intake) {
        super(PeerLink.MAX_WAITING_BYTES);
        this.nodeId = nodeId;
        this.intake = intake;
    }

    @Override
    void send(ByteBuf full, int count) {
        int size = full.readableBytes();
        try {
            new FrameDecoder().read(full, (frame, length) -> {
                var message = InboundPeerMessage.of(nodeId, nodeId, frame, intake::protocolOf);
                if (!intake.offer(new InboundMessage(message, 0, unbounded))) {
                    dropped(1);
                }
            });
        } catch (Frame.Malformed e) {
            throw new IllegalStateException("the node cannot read what it has written", e);
        } finally {
            full.release();
            gone(size);
        }
    }
}
