package dev.gyre.bench.client.counter;

import dev.gyre.bench.PreparedJvm;
import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Contender;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Row;
import dev.gyre.bench.client.Servers;
import java.io.IOException;
import java.util.EnumSet;

/** Three {@link ReplicaNode}s that keep a number of {@link Accounts}. */
record ReplicaMap(String name, Application application, int entries, PreparedJvm jvm) implements Contender {
    @Override
    public boolean supports(Row row) {
        return EnumSet.range(Row.SNAPSHOTS_RATE, Row.RESTART).contains(row);
    }

    @Override
    public ProcessBuilder server(int index, Layout layout) {
        return jvm.command(
                layout.jvmOptions(),
                ReplicaNode.class,
                ReplicaNode.arguments(application, index, /* mayLead= */ true, layout));
    }

    @Override
    public Client connect(Servers servers) throws IOException, InterruptedException {
        servers.awaitListening();
        return new AccountsConnection(servers.layout(), entries);
    }
}
