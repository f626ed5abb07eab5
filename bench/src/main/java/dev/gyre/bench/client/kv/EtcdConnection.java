package dev.gyre.bench.client.kv;

import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Payload;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.options.GetOption;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** A jetcd client that is connected to one server. With the leader, no write takes an extra hop. */
final class EtcdConnection implements Client {
    private final Layout layout;
    private final KeyLedger ledger = new KeyLedger();
    private int server;
    private io.etcd.jetcd.Client client;
    private KV store;

    EtcdConnection(Layout layout) {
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
            client.close();
            server = other;
            client = connect(server);
            store = client.getKVClient();
            await(store.get(bytes(KeyLedger.name(0)))); // Connects now, so that no measured write has to.
        }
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
        var all = await(store.get(
                bytes(KeyLedger.PREFIX), GetOption.builder().isPrefix(true).build()));
        expected.verify(all.getKvs().stream()
                .collect(Collectors.toMap(entry -> text(entry.getKey()), entry -> text(entry.getValue()))));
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
