package dev.gyre.bench.bugs.paxos;

import dev.gyre.bench.bugs.support.KvCommand;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Request;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A linearizable key-value store for the workload {@code lin-kv}, with CASPaxos (Rystsov, 2018). Its argument plants a
 * {@link PaxosBug}.
 *
 * <p>There is no leader and no log. Each node proposes for its own clients, in one round per key at a time: it learns
 * the newest value from a majority, applies the waiting operations to it, and has a majority accept the result.
 */
public final class PaxosNode implements Service<Msg, PaxosNode.Timeout> {
    private static final Duration ROUND_TIMEOUT = Duration.ofMillis(500);
    private static final KvCommand.Replies<Msg> REPLIES =
            new KvCommand.Replies<>(Msg.ReadOk::new, new Msg.WriteOk(), new Msg.CasOk());

    /** The timer of a round. */
    public record Timeout(long key, long ballot) {}

    private record Call(Request client, KvCommand command) {}

    private static final class Round {
        final long key;
        final long ballot;
        final List<Call> calls;
        final List<Call> nextCalls = new ArrayList<>();
        final Set<String> promised = new TreeSet<>();
        final Set<String> accepted = new TreeSet<>();
        final Set<String> rejected = new TreeSet<>();
        long newestBallot;

        @Nullable Long newestValue;

        Round(long key, long ballot, List<Call> calls) {
            this.key = key;
            this.ballot = ballot;
            this.calls = calls;
        }
    }

    private final SortedMap<Long, Round> rounds = new TreeMap<>();
    private final NodeContext<Msg, Timeout> node;
    private final PlantedBug<PaxosBug> bug;
    private final List<String> members;
    private final Acceptor acceptor;
    private long highestRival;

    /** Recovers the node's acceptor from its disk. */
    public PaxosNode(NodeContext<Msg, Timeout> node) {
        this.node = node;
        bug = PlantedBug.parse(PaxosBug.class, PaxosExtraBug.class, node.arguments());
        members = node.nodeIds().stream().sorted().toList();
        acceptor = new Acceptor(node.storage(), bug);
    }

    @Override
    public void step(Event<Msg, Timeout> event, Network<Msg> network) {
        switch (event) {
            case Event.Received(var message) -> receive(message);
            case Event.Signal(var timeout) ->
                round(timeout.key(), timeout.ballot()).ifPresent(this::fail);
            case Event.EndOfInput() -> {}
        }
    }

    private void receive(Message<Msg> message) {
        var client = message.request();
        switch (message.payload()) {
            case Msg.Read(long key) -> submit(client, new KvCommand(key, null, null));
            case Msg.Write(long key, long value) -> submit(client, new KvCommand(key, null, value));
            case Msg.Cas(long key, long from, long to) -> submit(client, new KvCommand(key, from, to));
            case Msg.Paxos paxos -> onPaxos(message.src(), paxos);
            default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
        }
    }

    private void onPaxos(String sender, Msg.Paxos message) {
        switch (message) {
            case Msg.Prepare prepare ->
                acceptor.prepare(prepare, false, reply -> node.network().send(sender, reply));
            case Msg.Accept accept ->
                acceptor.accept(accept, reply -> node.network().send(sender, reply));
            case Msg.Prune(long key, long ballot) -> acceptor.prune(key, ballot);
            case Msg.Prepared promise -> onPrepared(sender, promise);
            case Msg.Accepted(long key, long ballot) ->
                round(key, ballot)
                        .filter(round -> completesMajority(round.accepted, sender))
                        .ifPresent(this::succeed);
            case Msg.Rejected(long key, long ballot, long promised) -> {
                highestRival = Math.max(highestRival, promised);
                round(key, ballot)
                        .filter(round -> completesMajority(round.rejected, sender))
                        .ifPresent(this::fail);
            }
        }
    }

    private void submit(Request client, KvCommand command) {
        var running = rounds.get(command.key());
        if (running == null) {
            start(command.key(), List.of(new Call(client, command)));
        } else {
            running.nextCalls.add(new Call(client, command));
        }
    }

    private void start(long key, List<Call> calls) {
        long highest = Math.max(highestRival, acceptor.register(key).promised());
        long ballot = (highest / members.size() + 1) * members.size() + members.indexOf(node.nodeId());
        rounds.put(key, new Round(key, ballot, calls));
        node.timers().after(ROUND_TIMEOUT, new Timeout(key, ballot));
        // The node's own promise is durable first, so that it cannot use the ballot again after a restart.
        var prepare = new Msg.Prepare(key, ballot);
        acceptor.prepare(prepare, true, promise -> {
            node.network().broadcast(prepare);
            onPaxos(node.nodeId(), promise);
        });
    }

    private void onPrepared(String sender, Msg.Prepared promise) {
        var round = rounds.get(promise.key());
        if (round == null || isMajority(round.promised)) {
            return;
        }
        if (promise.ballot() != round.ballot && !bug.is(PaxosBug.STALE_PROMISE_COUNTED)) {
            return;
        }
        if (promise.accepted() > round.newestBallot) {
            round.newestBallot = promise.accepted();
            round.newestValue = promise.value();
        }
        if (completesMajority(round.promised, sender)) {
            propose(round);
        }
    }

    private void propose(Round round) {
        if (bug.is(PaxosBug.READ_NOT_WRITTEN_BACK)
                && round.calls.stream().allMatch(call -> call.command().to() == null)) {
            succeed(round);
            return;
        }
        var value = round.newestValue;
        for (var call : round.calls) {
            value = call.command().applyTo(value);
        }
        var accept = new Msg.Accept(round.key, round.ballot, value);
        node.network().broadcast(accept);
        acceptor.accept(accept, reply -> onPaxos(node.nodeId(), reply));
    }

    private void succeed(Round round) {
        if (bug.is(PaxosExtraBug.PROMISE_PRUNED)) {
            node.network().broadcast(new Msg.Prune(round.key, round.ballot));
            acceptor.prune(round.key, round.ballot);
        }
        var value = round.newestValue;
        for (var call : round.calls) {
            call.command().answer(node.network(), call.client(), value, REPLIES);
            value = call.command().applyTo(value);
        }
        end(round);
    }

    /** Abandons a round. If it has proposed a value, a later round may still adopt that. */
    private void fail(Round round) {
        var code = isMajority(round.promised) ? ErrorCode.TIMEOUT : ErrorCode.TEMPORARILY_UNAVAILABLE;
        round.calls.forEach(call -> node.network().reply(call.client(), code, "no majority agreed"));
        end(round);
    }

    private void end(Round round) {
        rounds.remove(round.key);
        if (!round.nextCalls.isEmpty()) {
            start(round.key, round.nextCalls);
        }
    }

    private Optional<Round> round(long key, long ballot) {
        return Optional.ofNullable(rounds.get(key)).filter(round -> round.ballot == ballot);
    }

    /** Adds a voter, and returns whether the voters are now a majority. */
    private boolean completesMajority(Set<String> voters, String voter) {
        return voters.add(voter) && isMajority(voters);
    }

    private boolean isMajority(Set<String> voters) {
        return voters.size() > members.size() / 2;
    }
}
