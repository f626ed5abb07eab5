package dev.gyre.examples.kv;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Supplier;

/** Makes copies of the store and hands them out. It keeps one at a time, until it was read, or for a minute. Its signals are numbers of copies to forget. */
final class BackupProviderService implements Service<Copying, Long> {
    /** In Base64, a sixth of the longest line. */
    private static final int PART_BYTES = 1 << 20;

    private static final Duration KEPT = Duration.ofMinutes(1);
    private static final byte[] NONE = {};

    private final NodeContext<Copying, Long> node;
    private final Supplier<Promise<byte[]>> state;
    private byte[] bytes = NONE;
    private long number;

    BackupProviderService(NodeContext<Copying, Long> node, Supplier<Promise<byte[]>> state) {
        this.node = node;
        this.state = state;
    }

    @Override
    public void step(Event<Copying, Long> event, Network<Copying> network) {
        switch (event) {
            case Event.Received<Copying, Long>(var message)
            when message.payload() instanceof Copying.Copy(long copy, int from) -> {
                if (copy == 0) {
                    state.get().whenDone(made -> {
                        bytes = made.orThrow();
                        number = 1 + node.random().nextLong(1L << 50); // another one in each life of the node
                        node.timers().after(KEPT, number);
                        handOut(message, 0, network);
                    });
                } else if (copy == number && from >= 0 && from < bytes.length) {
                    handOut(message, from, network);
                } else {
                    throw new RpcError(ErrorCode.PRECONDITION_FAILED, "this copy is gone: begin with a new one");
                }
            }
            case Event.Signal<Copying, Long>(var old) -> forget(old);
            default -> {}
        }
    }

    private void handOut(Message<Copying> message, int from, Network<Copying> network) {
        int to = Math.min(bytes.length, from + PART_BYTES);
        network.reply(message, new Copying.CopyOk(number, bytes.length, Arrays.copyOfRange(bytes, from, to)));
        if (to == bytes.length) {
            forget(number);
        }
    }

    private void forget(long old) {
        if (old == number) {
            number = 0;
            bytes = NONE;
        }
    }
}
