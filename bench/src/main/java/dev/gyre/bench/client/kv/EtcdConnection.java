package dev.gyre.bench.client.kv;

import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.Progress;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** A jetcd client that is connected to one server. With the leader, no write takes an extra hop. */
final class EtcdConnection implements Client {
    /** The most operations that etcd allows in a transaction by default. */
    private static final int BATCH = 128;

    /** The number of transactions that are open while the store is filled. */
    private static final int FILL_WINDOW = 16;

    private final Layout layout;
    private final KeyLedger ledger;
    private int server;
    private io.etcd.jetcd.Client client;
    private KV store;

    EtcdConnection(Layout layout, int keys) {
        ledger = new KeyLedger(keys);
        this.layout = layout;
        client = connect(server);
        store = client.getKVClient();
    }

    private io.etcd.jetcd.Client connect(int server) {
        return io.etcd.jetcd.Client.builder()
                .endpoints(Etcd.clientUrl(server, layout))
                .build();
    }

    @Override
    public void prefer(int other) throws IOException, InterruptedException {
        if (other != server) {
            server = other;
            reconnect();
            await(store.get(bytes(KeyLedger.name(0)))); // Connects now, so that no measured write has to.
        }
    }

    @Override
    public void reconnect() {
        client.close();
        client = connect(server);
        store = client.getKVClient();
    }

    @Override
    public void fill() throws IOException, InterruptedException {
        Queue<CompletableFuture<?>> open = new ArrayDeque<>();
        for (int from = 0; from < ledger.keysToFill(); from += BATCH) {
            if (open.size() == FILL_WINDOW) {
                await(open.remove());
            }
            var puts = IntStream.range(from, Math.min(from + BATCH, ledger.keysToFill()))
                    .mapToObj(key -> Op.put(bytes(KeyLedger.name(key)), bytes(ledger.fill(key)), PutOption.DEFAULT));
            open.add(store.txn().Then(puts.toArray(Op[]::new)).commit());
        }
        for (var transaction : open) {
            await(transaction);
        }
    }

    @Override
    public Progress progress() throws IOException, InterruptedException {
        var status = await(client.getMaintenanceClient().statusMember(Etcd.clientUrl(server, layout)));
        return new Progress(status.getRaftTerm(), status.getRaftIndex(), List.of());
    }

    @Override
    public void write(long number, Completion completion) {
        int key = ledger.begin(number);
        var unused = store.put(bytes(KeyLedger.name(key)), ByteSequence.from(Payload.bytes(number)))
                .whenComplete((reply, failure) -> {
                    if (failure == null) {
                        ledger.acknowledge(key);
                        completion.acknowledged();
                    } else {
                        completion.failed(failure.toString());
                    }
                });
    }

    @Override
    public OptionalInt leader() throws IOException, InterruptedException {
        long leader = await(client.getMaintenanceClient().statusMember(Etcd.clientUrl(server, layout)))
                .getLeader();
        return Layout.indexOf(await(client.getClusterClient().listMember()).getMembers().stream()
                .filter(member -> member.getId() == leader)
                .map(member -> member.getName())
                .findFirst()
                .orElse(""));
    }

    @Override
    public void verify(long acknowledged, long sent) throws IOException, InterruptedException {
        var expected = ledger.copy();
        var keys = expected.checkedKeys();
        Map<String, String> found = new HashMap<>();
        for (int from = 0; from < keys.size(); from += BATCH) {
            var gets = keys.subList(from, Math.min(from + BATCH, keys.size())).stream()
                    .map(key -> Op.get(bytes(KeyLedger.name(key)), GetOption.DEFAULT));
            for (var reply :
                    await(store.txn().Then(gets.toArray(Op[]::new)).commit()).getGetResponses()) {
                reply.getKvs().forEach(entry -> found.put(text(entry.getKey()), text(entry.getValue())));
            }
        }
        expected.verify(found);
    }

    private static <T> T await(CompletableFuture<T> reply) throws IOException, InterruptedException {
        try {
            return reply.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("a request to etcd failed: " + e, e);
        }
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.US_ASCII);
    }

    private static String text(ByteSequence bytes) {
        return bytes.toString(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() {
        client.close();
    }
}
