package dev.gyre.bench.client.counter;

import dev.gyre.bench.Certificates;
import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.PreparedJvm;
import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Contender;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Row;
import dev.gyre.bench.client.Servers;
import dev.gyre.bench.client.counter.ReplicaNode.Status;
import dev.gyre.core.security.ClientCredentials;
import dev.gyre.net.NetClientOptions;
import dev.gyre.replica.ReplicaClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Three {@link ReplicaNode}s that are called through a {@link ReplicaClient} with all their addresses.
 *
 * @param preparedJvm the JVM of the servers, or null for one without a cache
 * @param jvmOptions further options of that JVM
 * @param certificates the folder of the {@link Certificates}, or null without TLS
 */
record ReplicaCounter(
        String name,
        @Nullable PreparedJvm preparedJvm,
        List<String> jvmOptions,
        @Nullable String certificates) implements Contender {
    @Override
    public boolean supports(Row row) {
        return certificates == null
                ? EnumSet.range(Row.START, Row.WATCHES).contains(row) || row == Row.MEMORY
                : row == Row.WARM_64 || row == Row.CLIENTS_64;
    }

    @Override
    public ProcessBuilder server(int index, Layout layout) {
        var arguments = ReplicaNode.arguments(Application.COUNTER, index, /* mayLead= */ true, layout);
        var options = new ArrayList<>(jvmOptions);
        options.addAll(layout.jvmOptions());
        if (certificates != null) {
            options.add("-D" + ReplicaNode.TLS_PROPERTY + "=" + certificates);
        }
        return preparedJvm == null
                ? ChildJvm.command(options, ReplicaNode.class, arguments)
                : preparedJvm.command(options, ReplicaNode.class, arguments);
    }

    @Override
    public Client connect(Servers servers) throws IOException, InterruptedException {
        servers.awaitListening();
        var layout = servers.layout();
        var options = certificates == null
                ? NetClientOptions.DEFAULT
                : NetClientOptions.DEFAULT.withCredentials(ClientCredentials.NONE.trusting(
                        Certificates.in(Path.of(certificates)).authorities()));
        // Only clients with equal options share connections.
        IntFunction<ReplicaClient<CounterMachine.Command, Long>> connector = number -> ReplicaClient.connect(
                Layout.join(",", layout::address),
                CounterMachine.SPEC,
                options.withAttemptTimeout(options.attemptTimeout().plusMillis(number)));
        return new ReplicaConnection(
                connector.apply(0), connector, server -> Status.request(server, layout), /* mayLead= */ server -> true);
    }
}
