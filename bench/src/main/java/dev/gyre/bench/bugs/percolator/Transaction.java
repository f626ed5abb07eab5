package dev.gyre.bench.bugs.percolator;

import dev.gyre.bench.bugs.support.ListOp;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Network;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One client's transaction. It reads a snapshot, locks its keys, and commits by committing the lowest one, the primary.
 * A transaction with appends also rewrites the keys that it only reads, which rules out write skew.
 */
final class Transaction {
    private final SortedMap<Long, List<Long>> lists = new TreeMap<>();
    private final Network<Msg> network;
    private final Function<Msg, Promise<Msg>> servers;
    private final PlantedBug<PercolatorBug> bug;
    private final Request client;
    private final List<ListOp> ops;
    private final List<Long> keys;
    private long start;
    private boolean mayHoldLocks;

    /** The result of the first attempt, if a bug has started a second. */
    private Msg.@Nullable TxnOk firstResult;

    Transaction(
            Network<Msg> network,
            Function<Msg, Promise<Msg>> servers,
            PlantedBug<PercolatorBug> bug,
            Request client,
            List<ListOp> ops) {
        this.network = network;
        this.servers = servers;
        this.bug = bug;
        this.client = client;
        this.ops = ops;
        keys = ops.stream().map(ListOp::key).distinct().sorted().toList();
    }

    void begin() {
        withTimestamp(timestamp -> {
            start = timestamp;
            callAll(keys.stream().map(key -> new Msg.Get(key, start)), Msg.Value.class, this::execute);
        });
    }

    private void execute(List<Msg.Value> snapshot) {
        snapshot.forEach(value -> lists.put(value.key(), value.list()));
        var result = new Msg.TxnOk(ListOp.execute(ops, lists));
        if (ops.stream().allMatch(ListOp::reads)) {
            network.reply(client, result);
            return;
        }
        mayHoldLocks = true;
        var prewrites = lists.entrySet().stream()
                .map(list -> new Msg.Prewrite(list.getKey(), start, keys.getFirst(), list.getValue()));
        callAll(prewrites, Msg.Locked.class, locked -> withTimestamp(timestamp -> commit(timestamp, result)));
    }

    private void commit(long timestamp, Msg.TxnOk result) {
        servers.apply(new Msg.Commit(keys.getFirst(), start, timestamp)).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<Msg>(Msg.Committed committed)) {
                keys.stream().skip(1).forEach(key -> release(new Msg.Commit(key, start, committed.timestamp())));
                network.reply(client, firstResult != null ? firstResult : result);
            } else if (outcome instanceof Outcome.Ok) {
                onLockLost(result);
            } else {
                if (bug.is(PercolatorBug.CLEANUP_AFTER_UNKNOWN_COMMIT)) {
                    rollBack();
                }
                network.reply(client, ErrorCode.TIMEOUT, "no commit was confirmed");
            }
        });
    }

    private void onLockLost(Msg.TxnOk result) {
        if (firstResult == null && bug.is(PercolatorExtraBug.RETRY_AFTER_LOST_LOCK)) {
            firstResult = result;
            rollBack();
            begin();
        } else {
            abort();
        }
    }

    private void abort() {
        if (mayHoldLocks) {
            rollBack();
        }
        network.reply(client, ErrorCode.TXN_CONFLICT, "a key was in use, or its server did not answer");
    }

    private void rollBack() {
        keys.forEach(key -> release(new Msg.Rollback(key, start)));
    }

    /** Sends the request that ends a lock. If it is lost, the tablet resolves the lock when that expires. */
    private void release(Msg.ToTablet request) {
        servers.apply(request).whenDone(outcome -> {});
    }

    private void withTimestamp(Consumer<Long> next) {
        callAll(
                Stream.of(new Msg.NextTimestamp()),
                Msg.Timestamp.class,
                one -> next.accept(one.getFirst().value()));
    }

    /** Sends requests in parallel. Continues if all replies have the expected type, and aborts otherwise. */
    private <R> void callAll(Stream<? extends Msg> requests, Class<R> expected, Consumer<List<R>> next) {
        Promise.all(requests.map(servers).toList()).whenDone(all -> {
            var replies = new ArrayList<R>();
            for (var outcome : all.orThrow()) {
                if (!(outcome instanceof Outcome.Ok<Msg>(var reply) && expected.isInstance(reply))) {
                    abort();
                    return;
                }
                replies.add(expected.cast(reply));
            }
            next.accept(replies);
        });
    }
}
