package dev.gyre.stream.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.gyre.core.link.Connection;
import dev.gyre.core.link.FrameCodec;
import dev.gyre.core.link.LinkFrame;
import dev.gyre.core.link.MalformedFrame;
import dev.gyre.core.link.Stamp;
import dev.gyre.stream.codec.RandomValues;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.window.PreAggregatedValue;
import dev.gyre.stream.worker.WindowRescaleTest;
import dev.gyre.testsupport.Effort;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that frames survive encoding and decoding, and that malformed bytes are rejected. */
@Isolated
class JobFrameCodecTest {
    private static final Connection CONNECTION = new Connection(3, 4, 5);

    /** The memory that a frame may allocate beyond its size, since a batch is allocated at its full capacity. */
    private static final long MAX_ROOM_BYTES = 200_000;

    /**
     * Frames recorded from a run with windows, sessions, joins and rescales: the first ones of each kind, except long
     * ones.
     */
    private static final List<byte[]> SENT = sent();

    private static List<byte[]> sent() {
        var codec = WindowRescaleTest.codec();
        var byKind = new TreeMap<String, List<byte[]>>();
        // The frames must stay the same when a seed of the tests that damage them is replayed.
        for (int seed = 1; seed <= Effort.scale(10, 400); seed++) {
            WindowRescaleTest.run(seed, frame -> {
                var bytes = codec.encode(frame);
                var kind = frame instanceof Frame.Channel channel
                        ? channel.item().getClass().getSimpleName() + channel.edge()
                        : frame instanceof Frame.HandOver handOver ? "state of " + handOver.stage() : name(frame);
                var some = byKind.computeIfAbsent(kind, absent -> new ArrayList<>());
                if (some.size() < 2 && bytes.length < 400) {
                    some.add(bytes);
                }
                return frame;
            });
        }
        assertThat(byKind.keySet())
                .contains("Batch1", "Epoch1", "Marker1", "End1", "Goodbye1", "HandOverDone", "Partition", "Left");
        assertThat(byKind.keySet().stream().filter(kind -> kind.startsWith("state of")))
                .hasSizeGreaterThan(3);
        return byKind.values().stream().flatMap(List::stream).toList();
    }

    private static String name(Frame frame) {
        return frame.getClass().getSimpleName();
    }

    private final JobFrameCodec codec = WindowRescaleTest.codec();

    /**
     * Returns whether bytes decode to a frame. Invalid bytes must cause only the expected exception, and a decoded
     * frame must be encodable.
     */
    private boolean isFrame(byte[] bytes) {
        Frame frame;
        try {
            frame = codec.decode(ByteBuffer.wrap(bytes));
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageContaining("a frame of a worker, offset ");
            return false;
        }
        assertThat(codec.encode(frame)).isNotEmpty();
        return true;
    }

    @Test
    @Sweep
    void framesWithAnyValuesSurvive() {
        var any = WindowRescaleTest.codec(RandomValues.TYPES);
        Seeds.of(500, 5_000).forEach(seed -> {
            var frame = frame(new Random(seed), new RandomValues(seed));
            var back = any.decode(ByteBuffer.wrap(any.encode(frame)).asReadOnlyBuffer());
            assertThat(plain(back)).as("seed %d", seed).isEqualTo(plain(frame));
            if (frame instanceof Frame.Piece piece) {
                assertThat(any.encode(piece)).as("seed %d", seed).hasSize(JobFrameCodec.sizeBytes(piece));
            }
        });
    }

    private static Frame frame(Random random, RandomValues values) {
        long generation = values.number();
        return switch (random.nextInt(7)) {
            case 0 -> new Frame.Credit(generation, random.nextInt(5), random.nextInt(1 << 20) - (1 << 19));
            case 1 -> new Frame.HandOverDone(generation, random.nextInt(5), values.number(), values.number());
            case 2 ->
                new Frame.Partition(generation, 0, values.number(), values.text(), Optional.ofNullable(values.any(1)));
            case 3 -> {
                var prepared = new TreeMap<String, Object>();
                for (int i = random.nextInt(4); i > 0; i--) {
                    prepared.put(values.text(), Optional.ofNullable(values.any(1)));
                }
                yield new Frame.Left(generation, values.number(), prepared);
            }
            case 4 -> {
                var bytes = new byte[random.nextInt(300)];
                random.nextBytes(bytes);
                int from = random.nextInt(Integer.MAX_VALUE / 2);
                yield new Frame.Piece(generation, random.nextBoolean(), from, 2 * from, ByteBuffer.wrap(bytes));
            }
            default -> new Frame.Channel(generation, random.nextInt(5), item(random, values));
        };
    }

    private static Item item(Random random, RandomValues values) {
        return switch (random.nextInt(11)) {
            case 0 -> new Item.Epoch(values.number());
            case 1 -> new Item.Idle();
            case 2 -> new Item.Barrier(values.number(), values.number());
            case 3 -> {
                var from = Assignment.of(values.number(), 64, List.of(random.nextInt(), 7, 8));
                yield new Item.Marker(
                        new Rescale(from, from.rescaled(values.number(), List.of(7, random.nextInt(), 9))));
            }
            case 4 -> new Item.Suspend(values.number());
            case 5 -> new Item.End();
            case 6 -> new Item.Goodbye();
            default -> batch(random, values);
        };
    }

    private static Batch batch(Random random, RandomValues values) {
        int size = random.nextInt(10) == 0 ? Batch.CAPACITY : random.nextInt(8);
        if (random.nextInt(3) == 0) {
            var batch = Batch.withLongKeys(true);
            for (int i = 0; i < size; i++) {
                batch.addLongKey(values.number(), random.nextInt(), values.text(), values.number());
            }
            return batch;
        }
        boolean hasKeys = random.nextBoolean();
        boolean hashed = hasKeys || random.nextBoolean();
        int partials = random.nextInt(3);
        var batch = new Batch();
        for (int i = 0; i < size; i++) {
            boolean isPartial = partials > random.nextInt(2);
            Object value = isPartial ? new PreAggregatedValue(Optional.ofNullable(values.any(2)), 7) : values.any(2);
            long time = random.nextInt(4) == 0 ? random.nextLong() : values.number();
            batch.add(hasKeys ? values.text() : Operator.NO_KEY, hashed ? random.nextInt() : 0, value, time);
        }
        return batch;
    }

    /**
     * Returns a comparable form of a frame. A batch has only identity equality, so its header and columns stand in for
     * it.
     */
    private static Object plain(Frame frame) {
        if (frame instanceof Frame.Channel(var generation, var edge, Batch records)) {
            var batch = records.asObjects();
            int size = batch.size();
            return List.of(
                    generation,
                    edge,
                    records.getClass(),
                    Arrays.asList(batch.keys).subList(0, size),
                    Arrays.stream(batch.hashes).limit(size).boxed().toList(),
                    Arrays.asList(batch.values).subList(0, size),
                    Arrays.stream(batch.times).limit(size).boxed().toList());
        }
        return frame;
    }

    @Test
    void whatWorkersSendIsReadByTheSameBytes() {
        for (var bytes : SENT) {
            var frame = codec.decode(ByteBuffer.wrap(bytes));
            var again = codec.encode(frame);
            if (frame instanceof Frame.HandOver) {
                // A table that was larger once has its keys in another order than one that has just been read.
                assertThat(sorted(again)).isEqualTo(sorted(bytes));
            } else {
                assertThat(again).isEqualTo(bytes);
            }
        }
    }

    private static byte[] sorted(byte[] bytes) {
        var sorted = bytes.clone();
        Arrays.sort(sorted);
        return sorted;
    }

    @Test
    void everyTruncationIsRefused() {
        for (var whole : SENT) {
            for (int length = 0; length < whole.length; length++) {
                assertThat(isFrame(Arrays.copyOf(whole, length))).isFalse();
            }
            assertThat(isFrame(Arrays.copyOf(whole, whole.length + 1))).isFalse();
        }
    }

    /** The link's checksum rejects every bit flip. Without it, most would decode to different numbers. */
    @Test
    @Slow
    void everyBitFlipIsRefusedInTheFrameOfTheLink() throws MalformedFrame {
        var link = new FrameCodec<>(codec, 1000);
        for (var payload : SENT) {
            var item = new LinkFrame.Item<>(
                    CONNECTION,
                    8,
                    "op",
                    new Stamp(1, 2),
                    payload.length,
                    Optional.empty(),
                    new LinkFrame.Body.Control<>(codec.decode(ByteBuffer.wrap(payload))));
            var encoded = link.encode(item);
            var bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            assertThat(link.decode(ByteBuffer.wrap(bytes))).isInstanceOf(LinkFrame.Item.class);
            for (int bit = 0; bit < 8 * bytes.length; bit++) {
                bytes[bit / 8] ^= (byte) (1 << bit % 8);
                assertThatThrownBy(() -> link.decode(ByteBuffer.wrap(bytes))).isInstanceOf(MalformedFrame.class);
                bytes[bit / 8] ^= (byte) (1 << bit % 8);
            }
        }
    }

    @Test
    @Slow
    void everyBitFlipBehindARightChecksumIsRefusedOrAnotherFrame() {
        int frames = 0;
        int flips = 0;
        for (var payload : SENT) {
            var bytes = payload.clone();
            for (int bit = 0; bit < 8 * bytes.length; bit++) {
                bytes[bit / 8] ^= (byte) (1 << bit % 8);
                frames += isFrame(bytes) ? 1 : 0;
                flips++;
                bytes[bit / 8] ^= (byte) (1 << bit % 8);
            }
        }
        assertThat(frames).isBetween(flips / 10, flips * 9 / 10); // else the flips reach nothing, or all is refused
    }

    /** A corrupted or forged length, count or size must not cause an allocation larger than the input justifies. */
    @Test
    @Sweep
    @Slow
    void damagedFrameAllocatesNoMoreThanItsSizeJustifies() {
        Seeds.of(1, 10).pinned(4).forEachRandom(this::checkAllocations);
    }

    private void checkAllocations(Random random) {
        int refused = 0;
        for (int i = 0; i < 30_000; i++) {
            var bytes = SENT.get(random.nextInt(SENT.size())).clone();
            for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] = (byte) (random.nextBoolean() ? 0xff : random.nextInt(256));
            }
            refused += isRefused(bytes) ? 1 : 0;
            assertThat(allocatedBytes(() -> isRefused(bytes)))
                    .as(() -> "the memory for " + HexFormat.of().formatHex(bytes))
                    .isLessThan(MAX_ROOM_BYTES);
        }
        assertThat(refused).isGreaterThan(15_000);
    }

    @Test
    void stateWithAnImpossibleNumberOfKeysIsRefusedBeforeItIsAllocated() {
        // Each frame hands over a key group of the operator "number", and ends with the number of its keys.
        assertThat(refusal(HexFormat.of().parseHex("03020202000106e870")))
                .contains("the number of entries is 7220, but only 0 bytes remain");
        assertThat(refusal(HexFormat.of().parseHex("0302020200010601"))).contains("the number of entries is -1");
    }

    record Unknown(int number) {}

    @Test
    void senderIsToldWhichTypeToRegister() {
        var batch = new Batch(1);
        batch.add("key", 1, new Unknown(1), 2);
        assertThatThrownBy(() -> codec.encode(new Frame.Channel(1, 1, batch)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("records from \"")
                .hasMessageContaining(Unknown.class.getName())
                .hasMessageContaining("flow.types(Unknown.class)");
        assertThatThrownBy(() -> codec.encode(new Frame.Partition(1, 0, 2, "p1", new Unknown(1))))
                .isInstanceOfSatisfying(
                        IllegalArgumentException.class,
                        e -> assertThat(UnsendableFrame.operatorOf(e)).isEqualTo("left"))
                .hasMessageContaining("position in partition \"p1\" of \"left\"")
                .hasMessageContaining(".types(Unknown.class)");
        assertThatThrownBy(() -> codec.encode(new Frame.Left(1, 2, Map.of("out", new Unknown(1)))))
                .hasMessageContaining("the prepared output of sink \"out\"")
                .hasMessageContaining(".types(Unknown.class)");
        var partial = new Batch(1);
        partial.add("key", 1, new PreAggregatedValue(new Unknown(1), 1), 2);
        assertThatThrownBy(() -> codec.encode(new Frame.Channel(1, 1, partial)))
                .hasMessageContaining(".types(Unknown.class)");
    }

    @Test
    void framesForAnotherJobAreRefusedByName() {
        assertThat(refusal(new byte[] {1, 2, 99, 3})).contains("an edge must be from 0 to ");
        assertThat(refusal(new byte[] {4, 2, 99, 1, 1})).contains("a stage must be from 0 to ");
        assertThat(refusal(new byte[] {77, 2})).contains("unknown frame kind 77");
        assertThat(refusal(new byte[] {1, 2, 0, 77})).contains("unknown item kind 77");
        assertThat(refusal(new byte[] {1, 2, 0, 10, 0, (byte) 0x81, 8}))
                .contains("the size of a batch must be from 0 to 1024");
    }

    /** Returns what a task allocates in a run that loads or generates no class. */
    private static long allocatedBytes(Runnable task) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var classes = ManagementFactory.getClassLoadingMXBean();
        for (int run = 0; run < 100; run++) {
            long loaded = classes.getTotalLoadedClassCount();
            long before = threads.getCurrentThreadAllocatedBytes();
            task.run();
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            if (classes.getTotalLoadedClassCount() == loaded) {
                return allocated;
            }
        }
        throw new AssertionError("every run loads a class");
    }

    private boolean isRefused(byte[] bytes) {
        try {
            codec.decode(ByteBuffer.wrap(bytes));
            return false;
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    private String refusal(byte[] bytes) {
        try {
            return "taken as " + codec.decode(ByteBuffer.wrap(bytes));
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
