package dev.gyre.bench.client;

import dev.gyre.net.NetClient;
import dev.gyre.net.NetClientOptions;
import dev.gyre.raft.replicated.Admin;
import java.util.ArrayList;
import java.util.List;

/** A reader of the {@link Progress} of Gyre servers, which asks each for its status as an operator does. */
public final class GyreProgress implements AutoCloseable {
    private final Layout layout;
    private final List<NetClient<Admin>> servers = new ArrayList<>();

    /** Creates a reader that connects when it is first used. */
    public GyreProgress(Layout layout) {
        this.layout = layout;
    }

    /** Asks all servers. */
    public synchronized Progress read() {
        while (servers.size() < Layout.SERVERS) {
            var options = NetClientOptions.DEFAULT.withFollowLeader(false).withDiscovery(false);
            servers.add(NetClient.to(layout.address(servers.size()), Admin.class, options));
        }
        long term = 0;
        long lastIndex = 0;
        List<Long> snapshots = new ArrayList<>();
        for (var server : servers) {
            var status = (Admin.StatusOk)
                    server.ask(new Admin.Status(), Client.TIMEOUT).join().orThrow();
            if (!status.node().equals(Layout.id(snapshots.size()))) {
                throw new WrongResult(status.node() + " has answered for " + Layout.id(snapshots.size()));
            }
            term = Math.max(term, status.term());
            lastIndex = Math.max(lastIndex, status.lastIndex());
            snapshots.add(status.snapshotIndex());
        }
        return new Progress(term, lastIndex, snapshots);
    }

    @Override
    public synchronized void close() {
        servers.forEach(NetClient::close);
    }
}
