package dev.gyre.replica;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.host.NetworkHost;
import dev.gyre.core.host.StdioHost;
import dev.gyre.net.NetClientOptions;
import dev.gyre.net.NetSettings;
import dev.gyre.net.training.TrainingRequests;
import dev.gyre.net.training.TrainingRun;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.replica.state.Codecs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link TrainingRun} of an application that starts a {@link Replica}. It takes the place of that start and ends
 * the process, so that the application's settings are never used, and its code after the start never runs.
 */
final class ReplicaTraining<C, R, S extends Machine<C, R>> {
    private static final int EXIT_MISUSE = 2;

    /** Marks a line with the bytes of the application's own codec, for commands that have no form in JSON. */
    private static final String ENCODED = "base64:";

    /** The log between two snapshots, for each request of the run. Even short commands then cause several. */
    private static final int LOG_BYTES_PER_REQUEST = 10;

    /** The commands of several sessions take other paths than those of one. */
    private static final int CLIENTS = 3;

    private static final Duration HASH_INTERVAL = Duration.ofSeconds(1);

    private final ReplicaSpec<C, R, S> spec;
    private final BiFunction<NetSettings, ReplicaSpec<C, R, S>, Replica<C, R, S>> starter;
    private final int count = TrainingRun.requestCount();

    /** Whether each command is a query. The run repeats the same objects, and only a running machine can tell. */
    private final IdentityHashMap<C, Boolean> queries = new IdentityHashMap<>();

    private @Nullable Replica<C, R, S> lastStarted;
    private int sent;

    private ReplicaTraining(
            ReplicaSpec<C, R, S> real, BiFunction<NetSettings, ReplicaSpec<C, R, S>, Replica<C, R, S>> starter) {
        var program = real.program();
        if (real.choosesOwnFolder()) {
            throw new IllegalArgumentException(
                    program.type().getName() + " chooses its own folder, so a training run would change its real data."
                            + " Define it with ReplicaSpec.onDisk, and keep its files in the folder that it is given");
        }
        var raft = real.settings(program).raft();
        var compaction = new Compaction(
                (long) count * LOG_BYTES_PER_REQUEST,
                raft.compaction().retainedBytes(),
                raft.compaction().chunkBytes());
        this.spec = real.withHashInterval(HASH_INTERVAL)
                .withRaftSettings(new RaftSettings(raft.timing(), raft.limits(), compaction, raft.leaseDrift()));
        this.starter = starter;
    }

    /**
     * Performs a training run and ends the process if the system properties ask for that, and otherwise does nothing.
     *
     * @param starter starts a member with default options
     */
    static <C, R, S extends Machine<C, R>> void runIfRequested(
            ReplicaSpec<C, R, S> spec, BiFunction<NetSettings, ReplicaSpec<C, R, S>, Replica<C, R, S>> starter) {
        var file = System.getProperty(NetworkHost.TRAINING_PROPERTY);
        if (file == null) {
            return;
        }
        int code = StdioHost.EXIT_OK;
        try {
            long served = new ReplicaTraining<>(spec, starter).run(Path.of(file));
            System.out.println("the training run has served " + served + " requests");
        } catch (IllegalArgumentException e) {
            System.err.println("error: " + e.getMessage());
            code = EXIT_MISUSE;
        } catch (IOException | InterruptedException | RuntimeException e) {
            System.err.println("the training run has failed: " + e);
            code = StdioHost.EXIT_FAILED;
        }
        // The application is half started, so its shutdown hooks might wait for this thread. The JVM still writes the
        // cache.
        Runtime.getRuntime().halt(code);
    }

    private long run(Path file) throws IOException, InterruptedException {
        return new TrainingRun<>(TrainingRequests.readCommands(file, parser()), this::start, this::connect).run(count);
    }

    private Function<String, C> parser() {
        var program = spec.program();
        var own = program.codecs();
        return line -> {
            if (line.startsWith(ENCODED)) {
                return own.commands().decode(Base64.getDecoder().decode(line.substring(ENCODED.length())));
            }
            var json = own.commands().isJson()
                    ? own
                    : Codecs.<C, R>of(program.type(), Optional.empty(), Optional.of(own.replies()));
            return json.commands().decode(line.getBytes(StandardCharsets.UTF_8));
        };
    }

    private TrainingRun.Server start(TrainingRun.Placement placement) {
        var replica = starter.apply(placement.settings(), spec);
        lastStarted = replica;
        return new TrainingRun.Server(
                replica.netNode().address(), replica.netNode().httpAddress().orElseThrow(), replica::close);
    }

    /** Returns a client that takes turns among remote clients and a member, and watches all events. */
    private TrainingRun.Client<C> connect(String addresses) {
        var member = Objects.requireNonNull(lastStarted);
        var clients = Stream.generate(() -> ReplicaClient.connect(addresses, spec, NetClientOptions.DEFAULT))
                .limit(CLIENTS)
                .toList();
        var watch = clients.getFirst().watch("", member.index().join(), event -> {});
        return new TrainingRun.Client<>(
                (command, timeout) -> {
                    int turn = sent++ % (CLIENTS + 1);
                    var client = turn == CLIENTS ? member : clients.get(turn);
                    boolean isQuery = queries.computeIfAbsent(
                            command,
                            each -> member.read(machine -> machine.isQuery(each))
                                    .join());
                    return (isQuery ? client.query(command) : client.submit(command, timeout))
                            .handle((reply, failure) ->
                                    failure == null ? new Outcome.Ok<>(command) : outcomeOf(failure));
                },
                () -> {
                    watch.close();
                    clients.forEach(ReplicaClient::close);
                });
    }

    private Outcome<C> outcomeOf(Throwable failure) {
        var cause = failure instanceof CompletionException ? failure.getCause() : failure;
        var error = cause instanceof RpcError known ? known : new RpcError(ErrorCode.CRASH, failure.toString());
        return error.isDefinite() ? new Outcome.Failed<>(error) : new Outcome.Unknown<>(error);
    }
}
