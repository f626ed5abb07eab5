package dev.gyre.bench.client.counter;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Contender;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.Servers;
import dev.gyre.bench.client.counter.CounterNode.Msg;
import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.core.Outcome;
import dev.gyre.net.NetClient;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Three {@link CounterNode}s in JVMs with default options.
 *
 * @param isRaw whether the client is a {@link LineSocket} to the leader, or a {@link NetClient} with all addresses
 */
record GyreCounter(boolean isRaw) implements Contender {
    @Override
    public String name() {
        return isRaw ? "raw" : "netclient";
    }

    @Override
    public ProcessBuilder server(int index, Layout layout) {
        return ChildJvm.command(layout.jvmOptions(), CounterNode.class, layout.nodeFlags(index));
    }

    @Override
    public Client connect(Servers servers) throws IOException, InterruptedException {
        servers.awaitListening();
        return isRaw ? new RawConnection(servers.layout()) : new NetClientConnection(servers.layout());
    }

    /** The requests that are not measured, which are the same for both clients. */
    private abstract static class Connection implements Client {
        final Layout layout;

        Connection(Layout layout) {
            this.layout = layout;
        }

        @Override
        public OptionalInt leader() {
            return Layout.indexOf(stateOf(0).leader());
        }

        @Override
        public void verify(long acknowledged, long sent) {
            var digests = IntStream.range(0, Layout.SERVERS)
                    .mapToObj(this::stateOf)
                    .map(state -> new AppliedDigest(state.total(), state.checksum()))
                    .toList();
            Digests.verify(digests, acknowledged, sent);
        }

        private Msg.State stateOf(int server) {
            try (var client = NetClient.to(layout.address(server), Msg.class)) {
                return (Msg.State) client.ask(new Msg.Get(), TIMEOUT).join().orThrow();
            }
        }
    }

    private static final class NetClientConnection extends Connection {
        private final NetClient<Msg> client;

        NetClientConnection(Layout layout) {
            super(layout);
            client = NetClient.to(Layout.join(",", layout::address), Msg.class);
        }

        @Override
        public void write(long number, Completion completion) {
            var unused = client.call(new Msg.Add(Payload.text(number)), TIMEOUT).thenAccept(outcome -> {
                if (outcome instanceof Outcome.Ok<Msg>) {
                    completion.acknowledged();
                } else {
                    completion.failed(outcome.toString());
                }
            });
        }

        @Override
        public void close() {
            client.close();
        }
    }

    private static final class RawConnection extends Connection {
        private LineSocket socket;

        RawConnection(Layout layout) throws IOException {
            super(layout);
            socket = new LineSocket(layout.port(0));
        }

        @Override
        public void prefer(int server) throws IOException {
            if (socket.port() != layout.port(server)) {
                socket.close();
                socket = new LineSocket(layout.port(server));
            }
        }

        @Override
        public void write(long number, Completion completion) {
            socket.write(number, completion);
        }

        @Override
        public void idle(long nanos) {
            socket.idle(nanos);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
