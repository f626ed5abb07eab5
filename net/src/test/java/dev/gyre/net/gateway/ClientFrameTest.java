package dev.gyre.net.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.codec.Json;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import dev.gyre.net.testing.Msg;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.CorruptedFrameException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClientFrameTest {
    private NetNode<Msg, String> node;
    private Socket socket;
    private DataInputStream in;

    @BeforeEach
    void connect() throws IOException {
        node = NetNode.start(NetSettings.of("n0").listeningAt("127.0.0.1:0"), Msg.class, Msg.Node::new);
        socket = new Socket(InetAddress.getLoopbackAddress(), node.address().port());
        socket.setSoTimeout(30_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        node.close();
    }

    private void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    private String ask(String line) throws IOException {
        send((line + "\n").getBytes(StandardCharsets.UTF_8));
        return nextLine();
    }

    private String nextLine() throws IOException {
        var line = new StringBuilder();
        for (int next = in.readByte(); next != '\n'; next = in.readByte()) {
            line.append((char) next);
        }
        return line.toString();
    }

    private void ping() throws IOException {
        assertThat(ask("{\"type\":\"gyre_ping\",\"msg_id\":1}")).contains("\"frames\":2");
    }

    private static byte[] frame(long id, String type, String body) {
        var text = (type + body).getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(13 + text.length)
                .putInt(9 + text.length)
                .putLong(id)
                .put((byte) type.length())
                .put(text)
                .array();
    }

    /** Returns the id, the type and the body of the next frame. */
    private String nextFrame() throws IOException {
        int length = in.readInt();
        long id = in.readLong();
        var type = in.readNBytes(in.readUnsignedByte());
        var body = in.readNBytes(length - 9 - type.length);
        return id + " " + new String(type, StandardCharsets.UTF_8) + " " + new String(body, StandardCharsets.UTF_8);
    }

    @Test
    void frameThatArrivesByteByByteIsAnsweredWithAFrame() throws IOException {
        ping();
        for (byte next : frame('\n', "echo", "{\"echo\":\"grüß\"}")) {
            send(new byte[] {next});
        }
        assertThat(nextFrame()).isEqualTo("10 echo_ok {\"type\":\"echo_ok\",\"echo\":\"grüß\",\"node\":\"n0\"}");
        ping();
    }

    @Test
    void clientThatSendsOnlyLinesGetsOnlyLines() throws IOException {
        ping();
        assertThat(ask("{\"type\":\"echo\",\"echo\":\"a\",\"msg_id\":2}")).startsWith("{\"src\":\"n0\"");
    }

    @Test
    void invalidRequestInAFrameGetsTheErrorThatALineGets() throws IOException {
        var line = ask("{\"type\":\"echo\",\"echo\":7,\"msg_id\":2}");
        var text = Json.MAPPER.readTree(line).path("body").path("text").toString();
        ping();
        send(frame(3, "echo", "{\"echo\":7}"));
        assertThat(nextFrame()).isEqualTo("3 error {\"type\":\"error\",\"code\":12,\"text\":" + text + "}");
        send(frame(4, "nothing", "{}"));
        assertThat(nextFrame()).startsWith("4 error {\"type\":\"error\",\"code\":10,");
    }

    @Test
    void frameThatClaimsTooMuchIsRefusedBeforeItsBodyArrives() throws IOException {
        ping();
        send(ByteBuffer.allocate(13).putInt(0xff_ffff).putLong(2).array());
        assertThat(nextLine()).contains("\"in_reply_to\":2", "\"code\":12", "too large");
        assertThat(in.read()).isEqualTo(-1);
    }

    @Test
    void frameWithoutAnObjectGetsAnErrorAndClosesTheConnection() throws IOException {
        ping();
        send(frame(2, "echo", "null"));

        assertThat(nextLine()).contains("\"in_reply_to\":2", "\"code\":12", "neither a JSON object");
        assertThat(in.read()).isEqualTo(-1);
        assertThat(node.ended()).isNotDone();
    }

    @Test
    void frameBeforeThePingGetsAnError() throws IOException {
        send(frame(2, "echo", "{\"echo\":\"a\"}"));

        assertThat(nextLine()).contains("\"in_reply_to\":2", "only after a gyre_ping");
    }

    @Test
    void frameWithBytesAfterItsObjectIsNotExecuted() throws IOException {
        ping();
        send(frame(2, "echo", "{\"echo\":\"a\"}{}"));

        assertThat(nextFrame()).startsWith("2 error {\"type\":\"error\",\"code\":12,");
    }

    @Test
    void damagedFramesAreReadOrRefusedAsCorrupt() {
        var random = new SplittableRandom(11);
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            var bytes = frame(i, "echo", "{\"echo\":\"a\"}");
            bytes[random.nextInt(1, bytes.length)] = (byte) random.nextInt();
            var buffer = Unpooled.wrappedBuffer(bytes, 0, random.nextInt(1, bytes.length + 1));
            try {
                var frame = ClientFrame.read(buffer);
                assertThat(frame == null ? buffer.readerIndex() == 0 : frame.isCompact() || frame.jsonBody()[0] == '{')
                        .isTrue();
            } catch (CorruptedFrameException e) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }
}
