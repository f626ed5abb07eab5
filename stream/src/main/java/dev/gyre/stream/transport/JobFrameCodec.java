package dev.gyre.stream.transport;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.link.PayloadCodec;
import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.api.WindowResult;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.CodecException;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.IntakeKind;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.TimeGroups;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.stage.OperatorChain;
import dev.gyre.stream.state.GroupStates;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The wire format of one job's frames, for workers in different processes. Keys, values, positions and accumulators are
 * serialized with the job's types. The state of a key group is serialized by its operator, as in a snapshot.
 *
 * <p>Decoding validates against the plan: a frame that names a stage, edge or key group which the job does not have is
 * rejected, and no length field allocates more than the remaining bytes justify. There is no checksum, because link
 * frames have one.
 *
 * <p>Not thread-safe.
 */
public final class JobFrameCodec implements PayloadCodec<Frame> {
    private static final int FIRST_BYTES = 256;

    /** A buffer that has grown beyond this size is discarded after use. */
    private static final int MAX_RETAINED_BYTES = 4 << 20;

    private static final byte CHANNEL = 1;
    private static final byte CREDIT = 2;
    private static final byte HAND_OVER = 3;
    private static final byte HAND_OVER_DONE = 4;
    private static final byte PARTITION = 5;
    private static final byte LEFT = 6;
    private static final byte PIECE = 7;
    private static final byte MIGRATE = 8;
    private static final byte MIGRATED = 9;
    private static final byte CLOCK = 10;
    private static final byte STATE_PORTION = 11;
    private static final byte PORTION_STORED = 12;
    private static final byte TIME_REPORT = 13;
    private static final byte TIME_ROUND = 14;

    /** The largest header of a piece: its kind, generation, data flag and three lengths. */
    static final int PIECE_BYTES = 1 + 10 + 1 + 3 * 5;

    private final Plan plan;
    private final Types types;
    private final ItemCodec items;
    private final RoundCodec time;

    /** Reusable buffers by size limit; a link uses two limits. */
    private final Map<Integer, BytesOut> buffers = new TreeMap<>();

    /** By stage, instances of the keyed operators. They own no key groups, and serve only to serialize state. */
    private final List<List<KeyedStateOperator<?>>> operators;

    /**
     * Creates the codec. This instantiates the job's operators, but opens no source or sink.
     *
     * @param plan must be the same in all processes of the job
     * @param types must be the same in all processes of the job
     */
    public JobFrameCodec(Plan plan, Types types) {
        this.plan = plan;
        this.types = withLibraryTypes(types);
        this.items = new ItemCodec(plan, this.types);
        this.time = new RoundCodec(TimeGroups.of(plan));
        var maker = OperatorChain.Factory.forInspection(plan);
        this.operators = plan.stages().stream()
                .map(stage -> stage.kind() == IntakeKind.LOCAL
                        ? List.<KeyedStateOperator<?>>of()
                        : maker.create(stage.root()).keyedOperators())
                .toList();
    }

    /** Adds the record types that Gyre's own operators emit, so that users need not register them. */
    private static Types withLibraryTypes(Types types) {
        var all = types.has(Keyed.class) ? types : types.with("gyre.Keyed", Keyed.class);
        return all.has(WindowResult.class) ? all : all.with("gyre.WindowResult", WindowResult.class);
    }

    /**
     * Encodes a frame.
     *
     * @throws IllegalArgumentException if it contains a value of a type that the job has not registered
     * @throws CodecException if the result would be larger than an array can be
     */
    @Override
    public byte[] encode(Frame frame) {
        return encode(frame, BytesOut.MAX_BYTES);
    }

    /**
     * Encodes a frame, up to a size limit.
     *
     * @param maxBytes at most {@link BytesOut#MAX_BYTES}
     * @throws CodecException as soon as the limit would be exceeded
     */
    byte[] encode(Frame frame, int maxBytes) {
        var out = buffers.computeIfAbsent(maxBytes, bound -> new BytesOut(Math.min(FIRST_BYTES, bound), bound));
        try {
            out.clear();
            write(frame, out);
            return out.toBytes();
        } catch (CodecException e) {
            throw new CodecException(describe(frame), out.size(), "cannot be sent: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new UnsendableFrame(operatorOf(frame), e);
        } finally {
            if (out.size() > MAX_RETAINED_BYTES) {
                buffers.remove(maxBytes);
            }
        }
    }

    /** Returns the name of the operator whose values a frame carries, or those of all candidates. */
    private String operatorOf(Frame frame) {
        return switch (frame) {
            case Frame.Channel(var generation, int edge, var item) -> items.senderOf(edge);
            case Frame.HandOver handOver ->
                operators.get(handOver.stage()).stream()
                        .map(operator -> operator.name())
                        .collect(Collectors.joining("\" or \""));
            case Frame.Partition partition -> root(partition.stage()).name();
            case Frame.Left left -> String.join("\" or \"", new TreeMap<>(left.kept()).keySet());
            default -> UnsendableFrame.UNKNOWN_OPERATOR;
        };
    }

    /** Describes a frame for an error message. */
    private String describe(Frame frame) {
        return switch (frame) {
            case Frame.Channel(var generation, int edge, var item) -> items.edgeName(edge);
            case Frame.HandOver handOver ->
                "the state of key group " + handOver.group() + " of "
                        + operators.get(handOver.stage()).stream()
                                .map(operator -> "\"" + operator.name() + "\"")
                                .collect(Collectors.joining(" and "));
            case Frame.Partition partition ->
                "the position in partition \"" + partition.name() + "\" of " + root(partition.stage());
            case Frame.Left left ->
                "the output and positions of a leaving worker for "
                        + left.kept().keySet();
            case Frame.Credit credit -> credit.toString();
            case Frame.HandOverDone done -> done.toString();
            case Frame.Migrate migrate -> migrate.toString();
            case Frame.Migrated migrated -> migrated.toString();
            case Frame.Clock clock -> clock.toString();
            case Frame.TimeReport report -> report.toString();
            case Frame.TimeRound round -> round.toString();
            case Frame.StatePortion portion -> "a portion of the state of " + root(portion.stage());
            case Frame.PortionStored stored -> stored.toString();
            case Frame.Carried part -> "a piece of a frame";
        };
    }

    private void write(Frame frame, BytesOut out) {
        switch (frame) {
            case Frame.Channel(var generation, int edge, var item) -> {
                begin(out, CHANNEL, generation, edge);
                items.write(edge, item, out);
            }
            case Frame.Credit(var generation, int edge, int records) -> {
                begin(out, CREDIT, generation, edge);
                out.writeZigzag(records);
            }
            case Frame.HandOver handOver -> {
                begin(out, HAND_OVER, handOver.generation(), handOver.stage());
                writeStates(handOver, out);
            }
            case Frame.StatePortion(var generation, int stage, int operator, var section) -> {
                begin(out, STATE_PORTION, generation, stage);
                out.writeVarint(operator);
                out.writeBytes(section);
            }
            case Frame.PortionStored(var generation) -> {
                out.writeByte(PORTION_STORED);
                out.writeZigzag(generation);
            }
            case Frame.HandOverDone(var generation, int stage, var version, var watermark) -> {
                begin(out, HAND_OVER_DONE, generation, stage);
                out.writeZigzag(version);
                out.writeZigzag(watermark);
            }
            case Frame.Partition(var generation, int stage, var version, var name, var position) -> {
                begin(out, PARTITION, generation, stage);
                out.writeZigzag(version);
                out.writeString(name);
                value("position in partition \"" + name + "\" of " + root(stage), position, out);
            }
            case Frame.Migrate(var generation, var version, int until) -> {
                begin(out, MIGRATE, generation, until);
                out.writeZigzag(version);
            }
            case Frame.Migrated(var generation, var version, var workNanos) -> {
                out.writeByte(MIGRATED);
                out.writeZigzag(generation);
                out.writeZigzag(version);
                out.writeZigzag(workNanos);
            }
            case Frame.Clock(var generation, var version, var time) -> {
                out.writeByte(CLOCK);
                out.writeZigzag(generation);
                out.writeZigzag(version);
                out.writeZigzag(time);
            }
            case Frame.TimeReport(var generation, var version, var report) -> {
                out.writeByte(TIME_REPORT);
                out.writeZigzag(generation);
                out.writeZigzag(version);
                time.write(report, out);
            }
            case Frame.TimeRound(var generation, var version, int group, var round) -> {
                begin(out, TIME_ROUND, generation, group);
                out.writeZigzag(version);
                time.write(round, out);
            }
            case Frame.Left(var generation, var version, var prepared) -> {
                out.writeByte(LEFT);
                out.writeZigzag(generation);
                out.writeZigzag(version);
                out.writeVarint(prepared.size());
                new TreeMap<>(prepared).forEach((sink, one) -> {
                    out.writeString(sink);
                    value("the prepared output of sink \"" + sink + "\"", one, out);
                });
            }
            case Frame.Piece piece -> {
                writeHead(piece, out);
                var part = new byte[piece.bytes().remaining()];
                piece.bytes().get(piece.bytes().position(), part);
                out.append(part, 0, part.length);
            }
            case Frame.Unreadable unreadable -> throw new InvariantViolation(unreadable + " must never be sent");
        }
    }

    private static void writeHead(Frame.Piece piece, BytesOut out) {
        begin(out, PIECE, piece.generation(), piece.isData() ? 1 : 0);
        out.writeVarint(piece.from());
        out.writeVarint(piece.size());
        out.writeVarint(piece.bytes().remaining());
    }

    /** Returns the encoded size of a piece, without copying its content. */
    static int sizeBytes(Frame.Piece piece) {
        var head = new BytesOut(PIECE_BYTES, PIECE_BYTES);
        writeHead(piece, head);
        return head.size() + piece.bytes().remaining();
    }

    /** Writes the header that most frames share. {@code place} is usually an edge or a stage. */
    private static void begin(BytesOut out, byte kind, long generation, int place) {
        out.writeByte(kind);
        out.writeZigzag(generation);
        out.writeVarint(place);
    }

    private void value(String where, Object value, BytesOut out) {
        new ValueWriter(types, out, where).write(value);
    }

    private Vertex root(int stage) {
        return plan.stages().get(stage).root();
    }

    private void writeStates(Frame.HandOver handOver, BytesOut out) {
        out.writeZigzag(handOver.version());
        out.writeVarint(handOver.group());
        var writers = operators.get(handOver.stage());
        if (handOver.states().size() != writers.size()) {
            throw new IllegalArgumentException("stage " + root(handOver.stage()) + " has " + writers.size()
                    + " keyed operators, but " + handOver.states().size() + " states were handed over");
        }
        for (int i = 0; i < writers.size(); i++) {
            var operator = writers.get(i);
            var state = handOver.states().get(i);
            out.writeByte(state.isPresent() ? 1 : 0);
            if (state.orElse(null) instanceof EncodedState encoded) {
                encoded.writeTo(out);
            } else if (state.isPresent()) {
                var where = "\"" + operator.name() + "\", key group " + handOver.group();
                GroupStates.write(state.get(), new ValueWriter(types, out, where));
            }
        }
    }

    @Override
    public Frame decode(ByteBuffer bytes) {
        var copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return decode(copy);
    }

    /** Decodes a frame like {@link #decode(ByteBuffer)}, without copying the bytes. */
    Frame decode(byte[] bytes) {
        var in = new BytesIn(bytes, "a frame of a worker");
        try {
            var frame = read(in, bytes);
            in.end();
            return frame;
        } catch (CodecException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private Frame read(BytesIn in, byte[] bytes) {
        int kind = in.readByte();
        long generation = in.readZigzag();
        return switch (kind) {
            case CHANNEL -> {
                int edge = edge(in);
                yield new Frame.Channel(generation, edge, items.read(in));
            }
            case CREDIT ->
                new Frame.Credit(generation, edge(in), (int)
                        in.readZigzag(Integer.MIN_VALUE, Integer.MAX_VALUE, "a number of records"));
            case HAND_OVER -> states(generation, in, bytes);
            case STATE_PORTION -> {
                int stage = stage(in);
                int operator = in.readVarint(0, operators.get(stage).size() - 1, "a keyed operator");
                yield new Frame.StatePortion(generation, stage, operator, in.readBytes());
            }
            case PORTION_STORED -> new Frame.PortionStored(generation);
            case HAND_OVER_DONE -> new Frame.HandOverDone(generation, stage(in), in.readZigzag(), in.readZigzag());
            case PARTITION -> new Frame.Partition(generation, stage(in), in.readZigzag(), in.readString(), value(in));
            case MIGRATE -> {
                int until = in.readVarint(1, plan.groups(), "a number of key groups");
                yield new Frame.Migrate(generation, in.readZigzag(), until);
            }
            case MIGRATED -> new Frame.Migrated(generation, in.readZigzag(), in.readZigzag());
            case CLOCK -> new Frame.Clock(generation, in.readZigzag(), in.readZigzag());
            case TIME_REPORT -> new Frame.TimeReport(generation, in.readZigzag(), time.readReport(in));
            case TIME_ROUND -> {
                int group = time.readGroup(in);
                yield new Frame.TimeRound(generation, in.readZigzag(), group, time.readRound(group, in));
            }
            case LEFT -> new Frame.Left(generation, in.readZigzag(), prepared(in));
            case PIECE -> piece(generation, in);
            default -> throw in.malformed("unknown frame kind " + kind);
        };
    }

    private static Frame.Piece piece(long generation, BytesIn in) {
        boolean isData = in.readVarint(0, 1, "the data flag of a piece") == 1;
        int from = in.readVarint(0, BytesOut.MAX_BYTES, "the offset of a piece");
        int size = in.readVarint(from, BytesOut.MAX_BYTES, "the size of a frame");
        return new Frame.Piece(generation, isData, from, size, ByteBuffer.wrap(in.readBytes()));
    }

    private int edge(BytesIn in) {
        return in.readVarint(0, plan.edges() - 1, "an edge");
    }

    private int stage(BytesIn in) {
        return in.readVarint(0, plan.stages().size() - 1, "a stage");
    }

    private Object value(BytesIn in) {
        var value = new ValueReader(types, in).read();
        if (value == null) {
            throw in.malformed("expected a value, but found null");
        }
        return value;
    }

    private Map<String, Object> prepared(BytesIn in) {
        var prepared = new TreeMap<String, Object>();
        for (int i = in.readCount(2); i > 0; i--) {
            var sink = in.readString();
            if (prepared.put(sink, value(in)) != null) {
                throw in.malformed("sink \"" + sink + "\" occurs twice");
            }
        }
        return prepared;
    }

    private Frame.HandOver states(long generation, BytesIn in, byte[] bytes) {
        int stage = stage(in);
        long version = in.readZigzag();
        int group = in.readVarint(0, plan.groups() - 1, "a key group");
        var states = new ArrayList<Optional<Object>>();
        for (var operator : operators.get(stage)) {
            boolean isPresent = in.readVarint(0, 1, "the presence flag of a state") == 1;
            if (!isPresent) {
                states.add(Optional.empty());
            } else if (plan.disk().isEmpty()) {
                states.add(Optional.of(state(operator, in)));
            } else {
                int from = in.offset();
                if (states.size() == operators.get(stage).size() - 1) {
                    in.skipRest();
                } else {
                    state(operator, in); // only reading it shows where it ends
                }
                states.add(Optional.of(new EncodedState(Arrays.copyOfRange(bytes, from, in.offset()))));
            }
        }
        return new Frame.HandOver(generation, stage, version, group, states);
    }

    /**
     * Reads the state of a key group. Operators cast what they read, so any exception means that the bytes are invalid.
     */
    private Object state(KeyedStateOperator<?> operator, BytesIn in) {
        int from = in.offset();
        try {
            return GroupStates.read(operator, new ValueReader(types, in));
        } catch (CodecException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new CodecException(in.what(), from, "invalid state of \"" + operator.name() + "\": " + e, e);
        }
    }
}
