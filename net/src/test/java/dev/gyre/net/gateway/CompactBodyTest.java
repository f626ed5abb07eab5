package dev.gyre.net.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Outcome;
import dev.gyre.core.codec.CompactForm;
import dev.gyre.core.codec.LineMessage;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.net.NetClient;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class CompactBodyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    sealed interface Wire {}

    /** Bytes that the node sends back, with the number of times that they have been read in their compact form. */
    @CompactForm.Of(DataForm.class)
    @SuppressWarnings("ArrayRecordComponent")
    record Data(int hops, byte[] bytes) implements Wire {}

    /** Requests {@link Data} of this size. */
    @CompactForm.Of(PeerForm.class)
    record Fill(int size) implements Wire {}

    static final class DataForm implements CompactForm<Data> {
        static final int UNFIT = 1000;
        static final int UNWRITABLE = -1;

        @Override
        public boolean isForClients() {
            return true;
        }

        @Override
        public boolean fits(Data message) {
            return message.hops() < UNFIT;
        }

        @Override
        public void write(Data message, DataOutput out) throws IOException {
            out.writeByte(message.hops());
            if (message.hops() == UNWRITABLE) {
                throw new IOException("negative hops");
            }
            out.writeInt(message.bytes().length);
            out.write(message.bytes());
        }

        @Override
        public Data read(ByteBuffer in) {
            int hops = in.get();
            var bytes = new byte[in.getInt()];
            in.get(bytes);
            return new Data(hops + 1, bytes);
        }
    }

    static final class PeerForm implements CompactForm<Fill> {
        @Override
        public void write(Fill message, DataOutput out) throws IOException {
            out.writeInt(message.size());
        }

        @Override
        public Fill read(ByteBuffer in) {
            return new Fill(in.getInt());
        }
    }

    private final NetNode<Wire, Void> node =
            NetNode.start(NetSettings.of("n0").listeningAt("127.0.0.1:0"), Wire.class, context -> (event, network) -> {
                if (event instanceof Event.Received<Wire, Void>(var message)) {
                    var request = message.payload();
                    network.reply(message, request instanceof Fill(var size) ? new Data(0, new byte[size]) : request);
                }
            });
    private final NetClient<Wire> client = NetClient.to(node.address().toString(), Wire.class);

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private Data call(Wire request) {
        return (Data) client.call(request, TIMEOUT).join().orThrow();
    }

    private static String readLine(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        var line = new StringBuilder();
        for (int next = in.readByte(); next != '\n'; next = in.readByte()) {
            line.append((char) next);
        }
        return line.toString();
    }

    /** Returns the type and the body of the next frame. */
    private static String readFrame(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        return new String(in.readNBytes(in.readInt()), StandardCharsets.ISO_8859_1).substring(9);
    }

    private static String exchange(Socket socket, String type, int... body) throws IOException {
        var frame = ByteBuffer.allocate(13 + type.length() + body.length);
        frame.putInt(frame.capacity() - 4).putLong(2).put((byte) type.length());
        frame.put(type.getBytes(StandardCharsets.UTF_8));
        IntStream.of(body).forEach(next -> frame.put((byte) next));
        socket.getOutputStream().write(frame.array());
        return readFrame(socket);
    }

    @Test
    void requestsAndRepliesTravelInTheirCompactForm() {
        var random = new SplittableRandom(1);
        var sent = IntStream.range(0, 200)
                .mapToObj(i -> new byte[i % 10 == 1 ? 256 << 10 : i])
                .toList();
        sent.forEach(random::nextBytes);
        var calls = sent.stream()
                .map(bytes -> client.call(new Data(0, bytes), TIMEOUT))
                .toList();
        for (int i = 0; i < sent.size(); i++) {
            var reply = (Data) calls.get(i).join().orThrow();
            assertThat(reply.hops()).isEqualTo(2);
            assertThat(reply.bytes()).isEqualTo(sent.get(i));
        }
    }

    @Test
    void repliesAreJsonUntilTheConnectionHasUsedACompactForm() {
        assertThat(call(new Fill(1)).hops()).isZero();
        assertThat(call(new Data(0, new byte[1])).hops()).isEqualTo(2);
        assertThat(call(new Fill(1)).hops()).isOne();
    }

    @Test
    void messageThatDoesNotFitItsFormTravelsAsJson() {
        assertThat(call(new Data(0, new byte[1])).hops()).isEqualTo(2);
        assertThat(call(new Data(DataForm.UNFIT, new byte[1])).hops()).isEqualTo(DataForm.UNFIT);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void olderNodeReceivesJson(int frameVersion) throws IOException {
        try (var older = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var newer = NetClient.to("127.0.0.1:" + older.getLocalPort(), Wire.class)) {
            var unused = newer.call(new Data(0, new byte[] {1, 2, 3}), TIMEOUT);
            try (var socket = older.accept()) {
                assertThat(readLine(socket)).contains("gyre_ping");
                var answer =
                        "{\"body\":{\"type\":\"gyre_ping_ok\",\"in_reply_to\":1,\"frames\":" + frameVersion + "}}\n";
                socket.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
                assertThat(frameVersion == 0 ? readLine(socket) : readFrame(socket))
                        .endsWith("\"type\":\"data\",\"hops\":0,\"bytes\":\"AQID\"}");
            }
        }
    }

    @Test
    void invalidBodiesAreRefusedAndTheConnectionStaysOpen() throws IOException {
        try (var socket =
                new Socket(InetAddress.getLoopbackAddress(), node.address().port())) {
            socket.getOutputStream().write("{\"type\":\"gyre_ping\",\"msg_id\":1}\n".getBytes(StandardCharsets.UTF_8));
            assertThat(readLine(socket)).contains("\"frames\":2");
            assertThat(exchange(socket, "data", 0)).contains("\"code\":12", "is invalid");
            assertThat(exchange(socket, "data", 0, 0, 0, 0, 0, 2, 7)).contains("\"code\":12", "is invalid");
            assertThat(exchange(socket, "data", 0, 0, 0, 0, 0, 0, 7)).contains("\"code\":12", "1 bytes too many");
            assertThat(exchange(socket, "fill", 0, 0, 0, 0, 1)).contains("\"code\":12", "must be JSON");
            assertThat(exchange(socket, "nothing", 0, 1)).contains("\"code\":10");
            assertThat(exchange(socket, "data", 0, 0, 0, 0, 0, 1, 7)).isEqualTo("data\0\1\0\0\0\1\7");
        }
    }

    @Test
    void requestThatArrivesBeforeTheServiceHasStartedIsParsedLater() throws MalformedPayload {
        var types = PayloadTypes.of(Wire.class);
        var data = LineMessage.ofCompactRequest("c", "n0", "data", 1, ByteBuffer.allocate(5), 1, null);
        var fill = LineMessage.ofCompactRequest("c", "n0", "fill", 2, ByteBuffer.allocate(4), 2, null);
        assertThat(((Data) data.payload(types)).hops()).isOne();
        assertThatThrownBy(() -> fill.payload(types)).hasMessageContaining("must be JSON");
    }

    @Test
    void messagesThatCannotBeSentFailWithoutHarmingOthers() {
        int largest = ClientProtocol.MAX_LINE_BYTES - 6;
        assertThat(call(new Data(0, new byte[largest])).bytes()).hasSize(largest);
        var before = client.call(new Data(0, new byte[1]), TIMEOUT);
        var tooLarge = client.call(new Data(0, new byte[largest + 1]), TIMEOUT);
        var unwritable = client.call(new Data(DataForm.UNWRITABLE, new byte[1]), TIMEOUT);
        var tooLargeReply = client.call(new Fill(largest + 1), TIMEOUT);
        assertThat(call(new Data(0, new byte[1])).hops()).isEqualTo(2);
        assertThat(before.join()).isInstanceOf(Outcome.Ok.class);
        assertThat(tooLarge.join() instanceof Outcome.Failed<Wire>(var error) ? error.code() : null)
                .isEqualTo(ErrorCode.MALFORMED_REQUEST);
        assertThat(unwritable.join() instanceof Outcome.Failed<Wire>(var error) ? error.text() : null)
                .contains("negative hops");
        assertThat(tooLargeReply.join() instanceof Outcome.Unknown<Wire>(var error) ? error.text() : null)
                .contains("too large");
    }

    @Test
    void futuresCompleteOnTheEventLoop() throws InterruptedException, ExecutionException {
        var loop = client.eventLoop();
        // On the loop, the reply cannot arrive before the callback is attached.
        var completing = CompletableFuture.completedFuture(client)
                .thenComposeAsync(
                        same -> same.call(new Fill(1), TIMEOUT).thenApply(outcome -> Thread.currentThread()), loop);
        assertThat(completing.get()).isSameAs(loop.submit(Thread::currentThread).get());
    }
}
