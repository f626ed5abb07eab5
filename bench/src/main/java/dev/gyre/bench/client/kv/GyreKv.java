package dev.gyre.bench.client.kv;

import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Contender;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.Servers;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.examples.kv.KvMsg;
import dev.gyre.examples.kv.Operation;
import dev.gyre.net.NetClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * The {@code kv} example as its launcher starts it, called through a {@link NetClient} that has all three addresses.
 *
 * @param launcher the path of {@code maelstrom-bin/kv}
 */
record GyreKv(String launcher) implements Contender {
    /** The number of keys that are read at the same time during a check. */
    private static final int READ_BATCH = 250;

    /** Builds the launcher's class cache unless it is up to date, as a deployment does. */
    GyreKv prepare() throws IOException, InterruptedException {
        var command = new ProcessBuilder(launcher, "start").inheritIO();
        command.environment().put("GYRE_PREPARE", "1");
        int status = command.start().waitFor();
        if (status != 0) {
            throw new IOException("GYRE_PREPARE=1 " + launcher + " start failed with exit code " + status);
        }
        return this;
    }

    @Override
    public String name() {
        return "gyre";
    }

    @Override
    public ProcessBuilder server(int index, Layout layout) {
        var words = new ArrayList<>(List.of(launcher, "start"));
        words.addAll(layout.nodeFlags(index));
        var command = new ProcessBuilder(words);
        if (!layout.jvmOptions().isEmpty()) {
            command.environment().put("GYRE_JAVA_OPTIONS", String.join(" ", layout.jvmOptions()));
        }
        return command;
    }

    @Override
    public Client connect(Servers servers) throws IOException, InterruptedException {
        servers.awaitListening();
        return new Connection(Layout.join(",", servers.layout()::address));
    }

    private static final class Connection implements Client {
        private final String addresses;
        private final NetClient<KvMsg> client;
        private final KeyLedger ledger = new KeyLedger();

        Connection(String addresses) {
            this.addresses = addresses;
            client = NetClient.to(addresses, KvMsg.class);
        }

        @Override
        public void write(long number, Completion completion) {
            int key = ledger.begin(number);
            var put = new KvMsg.Put(KeyLedger.name(key), Payload.text(number));
            var unused = client.call(put, TIMEOUT).thenAccept(outcome -> {
                if (outcome instanceof Outcome.Ok<KvMsg>) {
                    ledger.acknowledge(key);
                    completion.acknowledged();
                } else {
                    completion.failed(outcome.toString());
                }
            });
        }

        @Override
        public OptionalInt leader() {
            try (var operator = NetClient.to(addresses, Operation.class)) {
                var status = (Operation.StatusOk)
                        operator.ask(new Operation.Status(), TIMEOUT).join().orThrow();
                return Layout.indexOf(status.leader());
            }
        }

        @Override
        public void verify(long acknowledged, long sent) throws IOException {
            var expected = ledger.copy();
            Map<String, String> store = new HashMap<>();
            for (int from = 0; from < KeyLedger.KEYS; from += READ_BATCH) {
                var reads = IntStream.range(from, Math.min(from + READ_BATCH, KeyLedger.KEYS))
                        .mapToObj(KeyLedger::name)
                        .map(key -> Map.entry(key, client.ask(new KvMsg.Get(key), TIMEOUT)))
                        .toList();
                for (var read : reads) {
                    switch (read.getValue().join()) {
                        case Outcome.Ok<KvMsg>(KvMsg.Value(var value)) -> store.put(read.getKey(), value);
                        case Outcome.Failed<KvMsg>(var error)
                        when error.code().equals(ErrorCode.KEY_DOES_NOT_EXIST) -> {}
                        case Outcome<KvMsg> other ->
                            throw new IOException("cannot read " + read.getKey() + ": " + other);
                    }
                }
            }
            expected.verify(store);
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
