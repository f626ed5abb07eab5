package dev.gyre.bench.client.counter;

import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.counter.CounterMachine.Add;
import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.net.NetSettings;
import dev.gyre.replica.Replica;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * A process that runs a {@link Replica} of a {@link CounterMachine} with all its defaults.
 *
 * <p>A client does not choose the member that answers a query, so a query cannot check each member's state. The process
 * therefore writes its own {@link Status} to whoever connects to a second port.
 */
public final class ReplicaNode {
    private static final int STATUS_PORT = 1;

    private ReplicaNode() {}

    /**
     * The state of one member, once it has applied all acknowledged commands.
     *
     * @param leader the id of the leader, or the empty string if the member knows none
     */
    record Status(AppliedDigest digest, String leader) {
        /** Reads the status of a replica in this process. */
        static Status of(Replica<Add, Long, CounterMachine> replica) {
            var digest = replica.read(CounterMachine::applied).join();
            return new Status(digest, replica.leader().join().orElse(""));
        }

        /** Requests the status of a server process. */
        static Status request(int server, Layout layout) throws IOException {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), layout.port(server, STATUS_PORT))) {
                socket.setSoTimeout(Math.toIntExact(Client.TIMEOUT.toMillis()));
                var in = new DataInputStream(socket.getInputStream());
                return new Status(new AppliedDigest(in.readLong(), in.readLong()), in.readUTF());
            }
        }

        private void writeTo(Socket socket) throws IOException {
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeLong(digest.count());
            out.writeLong(digest.checksum());
            out.writeUTF(leader);
        }
    }

    /** Returns the arguments of {@link #main}. */
    static List<String> arguments(int index, boolean mayLead, Layout layout) {
        var arguments = new ArrayList<>(List.of(Integer.toString(index), Boolean.toString(mayLead)));
        arguments.addAll(layout.toArguments());
        return arguments;
    }

    /** Runs a member until it is killed. The arguments are its index, whether it may lead, and the layout. */
    public static void main(String[] args) throws IOException {
        int index = Integer.parseInt(args[0]);
        var layout = Layout.fromArguments(List.of(args).subList(2, args.length));
        try (var listener = new ServerSocket(layout.port(index, STATUS_PORT), 0, InetAddress.getLoopbackAddress());
                var replica = start(index, Boolean.parseBoolean(args[1]), layout)) {
            while (true) {
                try (var socket = listener.accept()) {
                    Status.of(replica).writeTo(socket);
                }
            }
        }
    }

    /** Starts a member in this process. One that may not lead is drained, so it only votes and follows. */
    static Replica<Add, Long, CounterMachine> start(int index, boolean mayLead, Layout layout) {
        var id = Layout.id(index);
        var settings = NetSettings.of(id).withPeers(layout.peers()).dataIn(layout.folder());
        var replica = Replica.start(settings, CounterMachine.class, CounterMachine::new);
        if (!mayLead) {
            replica.drain().join();
        }
        return replica;
    }
}
