package dev.gyre.examples.sqlite;

import dev.gyre.net.NetSettings;
import dev.gyre.replica.Replica;
import java.nio.file.Path;
import java.util.List;

/** Runs one replica of a {@link SqliteStore} until the process is stopped. */
public final class SqliteServer {
    private SqliteServer() {}

    /** Takes the node's id, its address, its data folder and the peers, and {@code --join} for a later member. */
    public static void main(String[] args) {
        if (args.length < 4) {
            System.err.println("usage: SqliteServer ID HOST:PORT FOLDER ID=HOST:PORT,... [--join]");
            System.exit(2);
        }
        var settings = NetSettings.of(args[0])
                .listeningAt(args[1])
                .dataIn(Path.of(args[2]))
                .withPeers(args[3])
                .withArguments(List.of(args).subList(4, args.length));
        var replica = Replica.start(settings, SqliteStore.SPEC);
        Runtime.getRuntime().addShutdownHook(new Thread(replica::close));
        replica.ended().join();
    }
}
