package dev.gyre.maelstrom.mutants;

import dev.gyre.core.Body;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Request;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.Storage;
import dev.gyre.core.kv.KvMessage;
import dev.gyre.core.search.Program;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * A wrapper that injects a bug into a correct node by altering its input, its output or its context.
 *
 * @param <M> the node's payload type
 * @param <S> the node's signal type
 * @param payloads the class of the payloads
 * @param right the factory of the correct node
 */
record Twist<M, S>(Class<M> payloads, ServiceFactory<M, S> right) {
    /** An interceptor for the node's RPCs. */
    @FunctionalInterface
    interface Call<P> {
        Promise<P> rpc(Network<P> network, String dest, P payload, Duration timeout);

        /** Retries a call once after an unknown outcome, although the first attempt may have taken effect. */
        static <P> Call<P> sentAgain() {
            return (network, dest, payload, timeout) -> network.rpc(dest, payload, timeout)
                    .then(outcome -> outcome instanceof Outcome.Unknown
                            ? network.rpc(dest, payload, timeout)
                            : Promise.of(outcome));
        }

        /** Reports an unknown outcome as a definite failure. */
        static <P> Call<P> unknownIsFailed() {
            return (network, dest, payload, timeout) -> network.rpc(dest, payload, timeout)
                    .then(outcome -> Promise.of(
                            outcome instanceof Outcome.Unknown
                                    ? new Outcome.Failed<P>(
                                            new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, dest + " did not answer"))
                                    : outcome));
        }
    }

    /** Returns the node with a wrapped network, which is created anew for each incarnation. */
    Program<M, S> network(UnaryOperator<Network<M>> twist) {
        return new Program<>(payloads, node -> {
            var twisted = twist.apply(node.network());
            var service = right.create(new TwistedNode<>(node) {
                @Override
                public Network<M> network() {
                    return twisted;
                }
            });
            return (event, network) -> service.step(event, twisted);
        });
    }

    /** Returns a node that believes it is the only member of the cluster. */
    Program<M, S> alone() {
        return network(network -> new TwistedNetwork<>(network) {
            @Override
            public List<String> nodeIds() {
                return List.of(nodeId());
            }
        });
    }

    /** Returns the node with its calls to other nodes intercepted. */
    Program<M, S> calls(Supplier<Call<M>> twist) {
        return network(network -> {
            var call = twist.get();
            return new TwistedNetwork<>(network) {
                @Override
                public Promise<M> rpc(String dest, M payload, Duration timeout) {
                    return call.rpc(network, dest, payload, timeout);
                }
            };
        });
    }

    /** Returns the node with its calls to the key-value services intercepted. */
    Program<M, S> kvCalls(Supplier<Call<KvMessage>> twist) {
        return new Program<>(payloads, node -> {
            var call = twist.get();
            return right.create(new TwistedNode<>(node) {
                @Override
                public <P> Network<P> networkFor(Class<P> asked) {
                    var kv = node.networkFor(KvMessage.class);
                    return new TwistedNetwork<>(node.networkFor(asked)) {
                        @Override
                        public Promise<P> rpc(String dest, P payload, Duration timeout) {
                            return payload instanceof KvMessage message
                                    ? call.rpc(kv, dest, message, timeout).map(asked::cast)
                                    : super.rpc(dest, payload, timeout);
                        }
                    };
                }
            });
        });
    }

    /** Returns the node with its outgoing messages and replies transformed. */
    Program<M, S> sends(UnaryOperator<M> twist) {
        return network(network -> new TwistedNetwork<>(network) {
            @Override
            public void send(String dest, M payload) {
                super.send(dest, twist.apply(payload));
            }

            @Override
            public void reply(Request request, M payload) {
                super.reply(request, twist.apply(payload));
            }
        });
    }

    /** Returns the node with its incoming messages transformed. */
    Program<M, S> receives(Supplier<UnaryOperator<M>> twists) {
        return new Program<>(payloads, node -> {
            var twist = twists.get();
            var service = right.create(node);
            return (event, network) -> {
                if (event instanceof Event.Received<M, S>(var message)) {
                    service.step(new Event.Received<>(changed(message, twist)), network);
                } else {
                    service.step(event, network);
                }
            };
        });
    }

    private static <M> Message<M> changed(Message<M> message, UnaryOperator<M> twist) {
        var body = message.body();
        return new Message<>(
                message.src(), message.dest(), new Body<>(body.msgId(), body.inReplyTo(), twist.apply(body.payload())));
    }

    /** Returns the node with a wrapped storage. */
    Program<M, S> storage(UnaryOperator<Storage> twist) {
        return new Program<>(payloads, node -> right.create(withStorage(node, twist.apply(node.storage()))));
    }

    /** Returns a context that gives a storage to its service, and to embedded ones such as Raft. */
    private static <P, Q> NodeContext<P, Q> withStorage(NodeContext<P, Q> node, Storage storage) {
        return new TwistedNode<>(node) {
            @Override
            public Storage storage() {
                return storage;
            }

            @Override
            public <A, B, T extends Service<A, B>> T embed(Class<A> payloads, Function<NodeContext<A, B>, T> factory) {
                return node.embed(payloads, (NodeContext<A, B> part) -> factory.apply(withStorage(part, storage)));
            }
        };
    }

    /** Returns a node whose random generator is derived from its name in each incarnation. */
    Program<M, S> random(Function<String, RandomGenerator> twist) {
        return new Program<>(payloads, node -> {
            var twisted = twist.apply(node.nodeId());
            return right.create(new TwistedNode<>(node) {
                @Override
                public RandomGenerator random() {
                    return twisted;
                }
            });
        });
    }

    /** Returns a node that receives only the events that pass a filter. */
    Program<M, S> hears(Supplier<Ear<M, S>> ears) {
        return new Program<>(payloads, (NodeContext<M, S> node) -> {
            var ear = ears.get();
            var service = right.create(node);
            return (event, network) -> {
                if (ear.hears(event)) {
                    service.step(event, network);
                }
            };
        });
    }

    /** A filter for a node's events. */
    @FunctionalInterface
    interface Ear<M, S> {
        boolean hears(Event<M, S> event);
    }
}
