package dev.gyre.bench.client.counter;

import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.counter.CounterMachine.Add;
import dev.gyre.replica.Replica;
import dev.gyre.replica.ReplicaClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * The training run for the AOT cache of a {@link ReplicaNode}. Gyre's own training run needs a program that calls
 * {@code Node.run}, so this one applies a load of the same shape: three replicas in one process serve a client, take
 * a snapshot, and restart in turn.
 */
public final class ReplicaTraining {
    /** A number of commands, and how many of them are outstanding at a time. */
    private record Phase(int commands, int outstanding) {}

    /** Single commands and batches take different paths. With one round per server, these are about 100,000 commands. */
    private static final List<Phase> ROUND =
            List.of(new Phase(1_700, 1), new Phase(11_700, 16), new Phase(20_000, 256));

    /** Together 80 MiB, which is more log than Raft keeps by default before it takes a snapshot. */
    private static final Phase LARGE = new Phase(320, 4);

    private static final int LARGE_TEXT_LENGTH = 256 << 10;

    private ReplicaTraining() {}

    /** Runs the training. The argument is a folder for the replicas' data. */
    public static void main(String[] args) throws IOException {
        var layout = Layout.withFreePorts(Path.of(args[0]), List.of());
        List<Replica<CounterMachine.Command, Long, CounterMachine>> replicas = new ArrayList<>();
        try {
            for (int i = 0; i < Layout.SERVERS; i++) {
                replicas.add(Replica.start(ReplicaNode.settings(i, layout), CounterMachine.SPEC));
            }
            for (int i = 0; i < Layout.SERVERS; i++) {
                if (i == 1) {
                    submit(layout, LARGE, "x".repeat(LARGE_TEXT_LENGTH));
                }
                for (var phase : ROUND) {
                    submit(layout, phase, Payload.text(i));
                }
                replicas.get(i).close();
                replicas.set(i, Replica.start(ReplicaNode.settings(i, layout), CounterMachine.SPEC));
                var unused = replicas.get(i).read(CounterMachine::applied).join();
            }
        } finally {
            replicas.forEach(Replica::close);
        }
    }

    private static void submit(Layout layout, Phase phase, String text) {
        try (var client = ReplicaClient.connect(Layout.join(",", layout::address), CounterMachine.class)) {
            Queue<CompletableFuture<Long>> replies = new ArrayDeque<>();
            for (int i = 0; i < phase.commands(); i++) {
                if (replies.size() == phase.outstanding()) {
                    replies.remove().join();
                }
                replies.add(client.submit(new Add(text)));
            }
            replies.forEach(CompletableFuture::join);
        }
    }
}
