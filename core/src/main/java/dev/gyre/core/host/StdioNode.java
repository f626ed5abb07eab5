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
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The life of one node on two streams: the handshake, then the life that it has on every host. For the node's thread. */
final class StdioNode<M, S> {
    /** Peers that are ahead may send this many messages before the node knows its own id; more are dropped and logged. */
    private static final int MAX_EARLY_MESSAGES = 10_000;

    /** And this many bytes: as much as may wait later. */
    private static final long MAX_EARLY_BYTES = StdioInbox.MAX_BYTES;

    private static final Logger log = LoggerFactory.getLogger(StdioNode.class);
    private static final PayloadTypes<InitHandshakeMessage> HANDSHAKE = PayloadTypes.of(InitHandshakeMessage.class);

    private final NodeLaunchSpec<M, S> program;
    private final Optional<Path> data;
    private final StdioInbox inbox;
    private final StdioTransport port;
    private final List<LineMessage> early = new ArrayList<>();
    private long earlyBytes;

    StdioNode(NodeLaunchSpec<M, S> program, Optional<Path> data, StdioInbox inbox, StdioTransport port) {
        this.program = program;
        this.data = data;
        this.inbox = inbox;
        this.port = port;
    }

    /** Runs the node until its end, and returns its exit code. */
    int run(LineDecoder decoder) throws InterruptedException {
        try {
            while (true) {
                boolean isOver = inbox.door().isStopping(); // before the look for messages: the last have come by then
                var message = port.pollAny();
                if (message == null) {
                    port.flush();
                    if (isOver) {
                        return StdioHost.EXIT_OK;
                    }
                    inbox.door().park(Long.MAX_VALUE, inbox.door()::isStopping);
                } else if (!message.type().equals(InitHandshakeMessage.INIT)) {
                    keep(message);
                } else {
                    var init = read(message);
                    if (init.isPresent()) {
                        return live(message, init.get(), decoder);
                    }
                }
            }
        } catch (UncheckedIOException e) {
            log.error("nobody reads this node's messages any more ({}): it ends", e.getMessage());
            return StdioHost.EXIT_FAILED;
        }
    }

    private void keep(LineMessage message) {
        if (early.size() < MAX_EARLY_MESSAGES && earlyBytes + message.bodyBytes() <= MAX_EARLY_BYTES) {
            early.add(message);
            earlyBytes += message.bodyBytes();
        } else {
            log.warn(
                    "{}: dropped: {} messages of {} bytes came before init", message.where(), early.size(), earlyBytes);
        }
    }

    /** Who the node is; nothing if the message does not tell, which it is answered with. */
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
        port.useNodeId(init.dest());
        port.refuse(init, code, text);
    }

    private int live(LineMessage message, InitHandshakeMessage.Init init, LineDecoder decoder)
            throws InterruptedException {
        port.begin(init.nodeId());
        var setup = new RealTimeNode.Setup(init.nodeId(), init.nodeIds(), program.arguments(), "gyre-", Duration.ZERO);
        try (var node = new RealTimeNode(setup, inbox.door(), port, disk(init.nodeId()))) {
            if (!start(node, message)) {
                return StdioHost.EXIT_FAILED;
            }
            decoder.useRoutes(node::protocolOf);
            port.sendFirst(() -> port.send(
                    message.src(),
                    OptionalLong.empty(),
                    message.msgId(),
                    new InitHandshakeMessage.InitOk(),
                    HANDSHAKE));
            port.takeFirst(early);
            node.live();
            return StdioHost.EXIT_OK;
        }
    }

    /** Makes the service; if that fails, whoever wanted the node is told. */
    private boolean start(RealTimeNode node, LineMessage init) {
        try {
            node.start(program.types(), program.factory());
            return true;
        } catch (Exception e) {
            boolean isDisk = e instanceof StorageException;
            var text = "the service could not be made: " + (isDisk ? e.getMessage() : e);
            port.sendFirst(() -> port.refuse(init, ErrorCode.CRASH, text));
            port.flush();
            if (isDisk) {
                throw e;
            }
            log.error("the service could not be made: the node ends", e);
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
