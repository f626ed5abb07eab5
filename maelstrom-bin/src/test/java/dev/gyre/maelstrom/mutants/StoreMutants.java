package dev.gyre.maelstrom.mutants;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.kv.KvMessage;
import dev.gyre.core.kv.service.LinKvService;
import dev.gyre.core.search.Program;
import dev.gyre.examples.linkv.LinKvProxyNode;
import dev.gyre.examples.lock.LockNode;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** Faulty nodes for {@code lin-kv} and {@code lin-mutex}. */
final class StoreMutants {
    private static final Twist<KvMessage, Void> LIN_KV = new Twist<>(KvMessage.class, node -> new LinKvProxyNode());
    private static final Twist<LockNode.Msg, Void> LOCK = new Twist<>(LockNode.Msg.class, LockNode::new);
    private static final String NO_ORDER = "not-linearizable";
    private static final String BAD_ACQUIRE = "not-linearizable Acquire";
    private static final String BAD_RELEASE = "not-linearizable Release";

    private StoreMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                        "lin-kv",
                        "a register of its own on each node",
                        NO_ORDER,
                        new Program<KvMessage, Void>(KvMessage.class, LinKvService::new)),
                Mutant.of(
                        "lin-kv",
                        "reads what the node saw last",
                        "not-linearizable Read",
                        LIN_KV.calls(KvTwists::cachedReads)),
                Mutant.of(
                        "lin-kv",
                        "compare-and-set does not compare",
                        "not-linearizable Cas",
                        LIN_KV.calls(() -> KvTwists.casIsWrite(cas -> true))),
                Mutant.of("lin-kv", "compares first and sets later", NO_ORDER, LIN_KV.calls(KvTwists::casInTwoSteps)),
                Mutant.of("lin-kv", "asks again when no reply came", NO_ORDER, LIN_KV.calls(Twist.Call::sentAgain)),
                Mutant.of(
                        "lin-kv",
                        "finds no key in its first read after a restart",
                        "not-linearizable Read 20",
                        LIN_KV.calls(KvTwists::firstReadFindsNothing)),
                Mutant.of(
                        "lin-kv", "replies before it has written", NO_ORDER, LIN_KV.calls(KvTwists::writeIsDoneAtOnce)),
                Mutant.of(
                        "lin-kv",
                        "tells what is unknown as failed",
                        NO_ORDER,
                        LIN_KV.calls(Twist.Call::unknownIsFailed)),
                Mutant.of(
                        "lin-mutex",
                        "looks whether it is free, then takes it",
                        BAD_ACQUIRE,
                        LOCK.kvCalls(KvTwists::casInTwoSteps)),
                Mutant.of(
                        "lin-mutex",
                        "lets anybody release",
                        BAD_RELEASE,
                        LOCK.kvCalls(() ->
                                KvTwists.casIsWrite(cas -> cas.to().asText().equals("free")))),
                Mutant.of("lin-mutex", "asks again when no reply came", NO_ORDER, LOCK.kvCalls(Twist.Call::sentAgain))
                        .rare(),
                Mutant.of(
                                "lin-mutex",
                                "tells what is unknown as failed",
                                BAD_RELEASE,
                                LOCK.kvCalls(Twist.Call::unknownIsFailed))
                        .rare(),
                Mutant.of(
                        "lin-mutex",
                        "kept in memory, and free after a crash",
                        BAD_ACQUIRE,
                        new Program<LockNode.Msg, Void>(LockNode.Msg.class, node -> new MemoryLock())));
    }

    /** A lock that the first node keeps in memory, and that the other nodes access through it. */
    private static final class MemoryLock implements Service<LockNode.Msg, Void> {
        private OptionalLong held = OptionalLong.empty();

        @Override
        public void step(Event<LockNode.Msg, Void> event, Network<LockNode.Msg> network) {
            if (event instanceof Event.Received<LockNode.Msg, Void>(var message)) {
                var first = network.nodeIds().getFirst();
                if (first.equals(network.nodeId())) {
                    network.reply(message, serve(message.payload()));
                } else {
                    network.rpc(first, message.payload(), Duration.ofSeconds(1))
                            .whenDone(outcome -> network.reply(message, outcome.orThrow()));
                }
            }
        }

        private LockNode.Msg serve(LockNode.Msg request) {
            return switch (request) {
                case LockNode.Msg.Acquire(long holder)
                when held.isEmpty() -> {
                    held = OptionalLong.of(holder);
                    yield new LockNode.Msg.AcquireOk();
                }
                case LockNode.Msg.Release(long holder)
                when held.equals(OptionalLong.of(holder)) -> {
                    held = OptionalLong.empty();
                    yield new LockNode.Msg.ReleaseOk();
                }
                default -> throw new RpcError(ErrorCode.PRECONDITION_FAILED, "no");
            };
        }
    }
}
