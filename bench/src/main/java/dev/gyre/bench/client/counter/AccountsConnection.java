package dev.gyre.bench.client.counter;

import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.GyreProgress;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.Progress;
import dev.gyre.bench.client.WrongResult;
import dev.gyre.bench.client.counter.Accounts.Account;
import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.net.NetClient;
import dev.gyre.raft.replicated.Admin;
import dev.gyre.replica.ReplicaClient;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** A connection that replaces random {@link Accounts}, and reads one with every tenth request. */
final class AccountsConnection implements Client {
    private static final int REQUESTS_PER_QUERY = 10;

    /** The accounts that one command creates, within a few milliseconds. */
    private static final int FILL_BATCH = 2_000;

    private static final String NOTE = Payload.text(0).substring(0, 100);

    private final Layout layout;
    private final ReplicaClient<Accounts.Command, Accounts.Reply> client;
    private final GyreProgress progress;
    private final SplittableRandom random = new SplittableRandom(1);

    /** The highest acknowledged version of each account. */
    private final AtomicLongArray versions;

    private final AtomicLong wrongReplies = new AtomicLong();
    private long requests;
    private boolean isWriteNext = true;

    AccountsConnection(Layout layout, int entries) {
        this.layout = layout;
        client = ReplicaClient.connect(Layout.join(",", layout::address), Accounts.InHashMap.class);
        progress = new GyreProgress(layout);
        versions = new AtomicLongArray(entries);
    }

    @Override
    public void fill() {
        for (int from = 0; from < versions.length(); from += FILL_BATCH) {
            client.submit(new Accounts.Fill(from, Math.min(from + FILL_BATCH, versions.length())))
                    .join();
        }
    }

    @Override
    public void write(long number, Completion completion) {
        var unused = sendNext().whenComplete((done, failure) -> {
            if (failure == null) {
                completion.acknowledged();
            } else {
                completion.failed(failure.toString());
            }
        });
    }

    /** The lock keeps the versions in the order of submission, in which they are applied. */
    private synchronized CompletableFuture<Void> sendNext() {
        int number = random.nextInt(versions.length());
        long version = ++requests;
        if (isWriteNext || version % REQUESTS_PER_QUERY != 0) {
            isWriteNext = false;
            return client.submit(new Accounts.Put(Accounts.key(number), Account.of(number, version), NOTE), TIMEOUT)
                    .thenRun(() -> versions.accumulateAndGet(number, version, Math::max));
        }
        long acknowledged = versions.get(number);
        return client.query(new Accounts.Get(Accounts.key(number))).thenAccept(reply -> {
            if (!(reply instanceof Account account
                    && account.version() >= acknowledged
                    && account.equals(Account.of(number, account.version())))) {
                wrongReplies.incrementAndGet();
            }
        });
    }

    @Override
    public synchronized void reconnect() {
        isWriteNext = true; // A restart is timed until a write succeeds.
    }

    @Override
    public OptionalInt leader() {
        try (var operator = NetClient.to(Layout.join(",", layout::address), Admin.class)) {
            var status = (Admin.StatusOk)
                    operator.ask(new Admin.Status(), TIMEOUT).join().orThrow();
            return Layout.indexOf(status.leader().orElse(""));
        }
    }

    @Override
    public Progress progress() {
        return progress.read();
    }

    @Override
    public void verify(long acknowledged, long sent) throws IOException {
        if (wrongReplies.get() > 0) {
            throw new WrongResult(wrongReplies + " queries returned a stale or wrong account");
        }
        long sum = 0;
        for (int number = 0; number < versions.length(); number++) {
            sum += Accounts.checksum(Accounts.key(number), Account.of(number, versions.get(number)));
        }
        var expected = new AppliedDigest(versions.length(), sum);
        for (int server = 0; server < Layout.SERVERS; server++) {
            var digest = ReplicaNode.Status.request(server, layout).digest();
            if (!digest.equals(expected)) {
                throw new WrongResult("%s has %s instead of %s; %d requests were not acknowledged"
                        .formatted(Layout.id(server), digest, expected, sent - acknowledged));
            }
        }
    }

    @Override
    public void close() {
        progress.close();
        client.close();
    }
}
