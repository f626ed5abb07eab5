package dev.gyre.bench.bugs.log;

import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Partitioned logs for the workload {@code kafka}. Its argument plants a {@link LogBug}.
 *
 * <p>The {@link Broker} of one node stores the log of a key, and that of the first node, the coordinator, also stores
 * all committed offsets. Nothing is replicated, so a key is unavailable while its node is. Any node accepts a request,
 * passes it on, and retries it.
 */
public final class LogNode implements Service<Msg, Void> {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    /** The number of times that a request is sent to a broker. All attempts fit into a client's timeout of 5 s. */
    private static final int ATTEMPTS = 4;

    private final NodeContext<Msg, Void> node;
    private final List<String> brokerIds;
    private final Broker broker;

    /** Recovers the node's logs from its disk. */
    public LogNode(NodeContext<Msg, Void> node) {
        this.node = node;
        brokerIds = node.nodeIds().stream().sorted().toList();
        broker = new Broker(node.storage(), PlantedBug.parse(LogBug.class, LogExtraBug.class, node.arguments()));
    }

    @Override
    public void step(Event<Msg, Void> event, Network<Msg> network) {
        if (event instanceof Event.Received<Msg, Void>(var message)) {
            serve(message.payload()).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok<Msg>(var reply)) {
                    network.reply(message, reply);
                } else {
                    network.reply(message, ErrorCode.TIMEOUT, "a broker did not answer");
                }
            });
        }
    }

    private Promise<Msg> serve(Msg request) {
        var coordinator = brokerIds.getFirst();
        return switch (request) {
            case Msg.Send(var key, long msg) ->
                call(ownerOf(key), new Msg.Produce(node.random().nextLong(), key, msg), ATTEMPTS);
            case Msg.Poll(var offsets) -> poll(offsets);
            case Msg.CommitOffsets(var offsets) -> call(coordinator, new Msg.StoreOffsets(offsets), ATTEMPTS);
            case Msg.ListCommittedOffsets(var keys) -> call(coordinator, new Msg.LoadOffsets(keys), ATTEMPTS);
            case Msg.ToBroker passedOn -> broker.serve(passedOn);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        };
    }

    private Promise<Msg> poll(SortedMap<String, Long> offsets) {
        var offsetsByOwner = new TreeMap<String, SortedMap<String, Long>>();
        offsets.forEach((key, offset) -> offsetsByOwner
                .computeIfAbsent(ownerOf(key), owner -> new TreeMap<>())
                .put(key, offset));
        var fetches = new ArrayList<Promise<Msg>>();
        offsetsByOwner.forEach((owner, part) -> fetches.add(call(owner, new Msg.Fetch(part), ATTEMPTS)));
        return Promise.all(fetches).then(all -> Promise.of(all.flatMap(LogNode::combine)));
    }

    private static Outcome<Msg> combine(List<Outcome<Msg>> fetches) {
        var messages = new TreeMap<String, List<Msg.Entry>>();
        for (var fetch : fetches) {
            if (!(fetch instanceof Outcome.Ok<Msg>(Msg.PollOk(var part)))) {
                return fetch;
            }
            messages.putAll(part);
        }
        return new Outcome.Ok<>(new Msg.PollOk(messages));
    }

    private Promise<Msg> call(String brokerId, Msg.ToBroker request, int attempts) {
        if (brokerId.equals(node.nodeId())) {
            return broker.serve(request);
        }
        return node.network()
                .rpc(brokerId, request, CALL_TIMEOUT)
                .then(outcome -> outcome instanceof Outcome.Ok || attempts == 1
                        ? Promise.of(outcome)
                        : call(brokerId, request, attempts - 1));
    }

    private String ownerOf(String key) {
        return brokerIds.get(Math.floorMod(key.hashCode(), brokerIds.size()));
    }
}
