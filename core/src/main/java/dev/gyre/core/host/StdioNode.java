package dev.gyre.core.host;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.codec.LineDecoder;
import dev.gyre.core.codec.LineMessage;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.realtime.RealTimeNode;
import dev.gyre.core.host.realtime.StorageOpener;
import dev.gyre.core.log.SafeLogger;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;

/**
 * Performs the {@code init} handshake on a pair of streams, and then runs a {@link RealTimeNode}. Used on the node's
 * thread only.
 */
final class StdioNode<M, S> {
    /**
     * The number of messages kept from peers that started earlier, until {@code init} arrives. Further ones are logged
     * and dropped.
     */
    private static final int MAX_EARLY_MESSAGES = 10_000;

    /** The limit on the total size of those messages. */
    private static final long MAX_EARLY_BYTES = StdioInbox.MAX_BYTES;

    private static final Logger log = SafeLogger.of(StdioNode.class);
    private static final PayloadTypes<InitHandshakeMessage> HANDSHAKE = PayloadTypes.of(InitHandshakeMessage.class);

    private final NodeLaunchSpec<M, S> program;
    private final Optional<Path> data;
    private final StdioInbox inbox;
    private final StdioTransport transport;
    private final List<LineMessage> early = new ArrayList<>();
    private long earlyBytes;

    StdioNode(NodeLaunchSpec<M, S> program, Optional<Path> data, StdioInbox inbox, StdioTransport transport) {
        this.program = program;
        this.data = data;
        this.inbox = inbox;
        this.transport = transport;
    }

    /** Runs the node until it stops, and returns its exit code. */
    int run(LineDecoder decoder) throws InterruptedException {
        try {
            while (true) {
                boolean isOver =
                        inbox.nodeInbox().isStopping(); // read before polling, so that no last message is missed
                var message = transport.pollAny();
                if (message == null) {
                    transport.flush();
                    if (isOver) {
                        return StdioHost.EXIT_OK;
                    }
                    inbox.nodeInbox().park(Long.MAX_VALUE, inbox.nodeInbox()::isStopping);
                } else if (!message.type().equals(InitHandshakeMessage.INIT)) {
                    keepUntilInit(message);
                } else {
                    var init = read(message);
                    if (init.isPresent()) {
                        return serve(message, init.get(), decoder);
                    }
                }
            }
        } catch (UncheckedIOException e) {
            log.error("the node is stopping because its output cannot be written ({})", e.getMessage());
            return StdioHost.EXIT_FAILED;
        }
    }

    private void keepUntilInit(LineMessage message) {
        if (early.size() < MAX_EARLY_MESSAGES && earlyBytes + message.bodyBytes() <= MAX_EARLY_BYTES) {
            early.add(message);
            earlyBytes += message.bodyBytes();
        } else {
            log.warn(
                    "{}: dropped: {} messages ({} bytes) are already waiting for init",
                    message.where(),
                    early.size(),
                    earlyBytes);
        }
    }

    /** Parses an {@code init} message. If it is invalid, answers it with an error and returns an empty result. */
    private Optional<InitHandshakeMessage.Init> read(LineMessage message) {
        try {
            var init = (InitHandshakeMessage.Init) message.payload(HANDSHAKE);
            if (init.nodeIds().contains(init.nodeId())) {
                return Optional.of(init);
            }
            refuse(message, ErrorCode.MALFORMED_REQUEST, init.nodeId() + " is not among node_ids " + init.nodeIds());
        } catch (MalformedPayload e) {
            refuse(message, ErrorCode.MALFORMED_REQUEST, String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }

    private void refuse(LineMessage init, ErrorCode code, String text) {
        transport.useNodeId(init.dest());
        transport.refuse(init, code, text);
    }

    private int serve(LineMessage message, InitHandshakeMessage.Init init, LineDecoder decoder)
            throws InterruptedException {
        transport.begin(init.nodeId());
        var setup = new RealTimeNode.Setup(init.nodeId(), init.nodeIds(), program.arguments(), "gyre-", Duration.ZERO);
        try (var node = new RealTimeNode(setup, inbox.nodeInbox(), transport, disk(init.nodeId()))) {
            if (!start(node, message)) {
                return StdioHost.EXIT_FAILED;
            }
            decoder.useRoutes(node::protocolOf);
            transport.sendFirst(() -> transport.send(
                    message.src(),
                    OptionalLong.empty(),
                    message.msgId(),
                    new InitHandshakeMessage.InitOk(),
                    HANDSHAKE));
            transport.takeFirst(early);
            node.run();
            return StdioHost.EXIT_OK;
        }
    }

    /** Creates the service. If that fails, answers the {@code init} message with an error and returns false. */
    private boolean start(RealTimeNode node, LineMessage init) {
        try {
            node.start(program.types(), program.factory());
            return true;
        } catch (Exception e) {
            boolean isDisk = e instanceof StorageException;
            var text = "the service could not be created: " + (isDisk ? e.getMessage() : e);
            transport.sendFirst(() -> transport.refuse(init, ErrorCode.CRASH, text));
            transport.flush();
            if (isDisk) {
                throw e;
            }
            log.error("the node is stopping because its service could not be created", e);
            return false;
        }
    }

    private StorageOpener disk(String nodeId) {
        return (syncs, loop) -> data.<Storage>map(
                        folder -> new DirectoryStorage(folder.resolve(Storage.checkName(nodeId)), syncs, loop))
                .orElseGet(() -> {
                    log.warn("{} has no --data-dir: its files are kept in memory and are lost when it stops", nodeId);
                    return new MemoryStorage();
                });
    }
}
