package dev.gyre.access;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetOptions;
import dev.gyre.net.NetSettings;
import dev.gyre.raft.wire.RaftWire;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * A real node that records which protocols it embeds, and answers each request that reaches one of its services with
 * {@link #DELIVERED} instead of carrying it out. Messages without an id are passed on, so the cluster runs as usual.
 * Raft checks membership itself, so it also gets the requests of the {@link #STRANGER}.
 */
final class ObservedNode implements AutoCloseable {
    static final ErrorCode DELIVERED = new ErrorCode(4747);
    static final String STRANGER = "n9";

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final List<Class<?>> protocols = new CopyOnWriteArrayList<>();
    private final CompletableFuture<NodeContext<Object, Object>> context = new CompletableFuture<>();
    private final NetNode<Object, Object> node;

    /** A signal that runs an action on the node's thread. */
    private record Task(Runnable action) {}

    @SuppressWarnings("unchecked") // Payloads and signals are only passed through.
    <M, S> ObservedNode(NetSettings settings, NetOptions options, Class<M> protocol, ServiceFactory<M, S> factory) {
        protocols.add(protocol);
        ServiceFactory<Object, Object> observed = own -> {
            context.complete(own);
            return intercepted(((ServiceFactory<Object, Object>) factory).create(recording(own)));
        };
        node = NetNode.start(settings, options, (Class<Object>) protocol, observed);
    }

    @SuppressWarnings("unchecked") // The proxy implements the interface, and the arguments are those of embed.
    private NodeContext<Object, Object> recording(NodeContext<Object, Object> real) {
        return (NodeContext<Object, Object>) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {NodeContext.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("embed")) {
                        return embed(real, (Class<Object>) arguments[0], (Function<Object, Service<Object, Object>>)
                                arguments[1]);
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private Object embed(
            NodeContext<Object, Object> parent,
            Class<Object> protocol,
            Function<Object, Service<Object, Object>> factory) {
        protocols.add(protocol);
        var service = new CompletableFuture<Service<Object, Object>>();
        parent.<Object, Object, Service<Object, Object>>embed(protocol, part -> {
            service.complete(factory.apply(recording(part)));
            return intercepted(service.join());
        });
        return service.join();
    }

    private static Service<Object, Object> intercepted(Service<Object, Object> service) {
        return (event, network) -> {
            switch (event) {
                case Event.Signal(Task(var action)) -> action.run();
                case Event.Received(var message)
                when isProbe(message) -> {
                    if (message.payload() instanceof RaftWire && message.src().equals(STRANGER)) {
                        service.step(event, network); // If Raft refuses it, that reply comes first.
                    }
                    network.reply(message, DELIVERED, "delivered");
                }
                default -> service.step(event, network);
            }
        };
    }

    private static boolean isProbe(Message<?> message) {
        return message.body().msgId().isPresent();
    }

    NetNode<?, ?> node() {
        return node;
    }

    List<Class<?>> protocols() {
        return List.copyOf(protocols);
    }

    /** Sends a request from this node to another, and returns the code of the error that answers it. */
    @SuppressWarnings("unchecked") // The payload belongs to the protocol.
    int call(String dest, Class<?> protocol, Object payload) {
        var reply = new CompletableFuture<Outcome<Object>>();
        node.signal(new Task(() -> context.join()
                .networkFor((Class<Object>) protocol)
                .rpc(dest, payload, TIMEOUT)
                .whenDone(reply::complete)));
        return switch (reply.join()) {
            case Outcome.Failed<Object>(var error) -> error.code().value();
            case Outcome.Unknown<Object>(var error) -> error.code().value();
            case Outcome.Ok<Object> ok -> throw new AssertionError(payload + " was carried out: " + ok);
        };
    }

    @Override
    public void close() {
        node.close();
    }
}
