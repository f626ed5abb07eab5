package dev.gyre.raft.wire;

import dev.gyre.core.codec.CompactForm;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.wire.RaftWire.Beat;
import dev.gyre.raft.wire.RaftWire.RaftAppend;
import dev.gyre.raft.wire.RaftWire.RaftAppendAck;
import dev.gyre.raft.wire.RaftWire.RaftBeats;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeat;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeatAck;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The compact forms of the messages that a healthy group exchanges all the time. Each writes the components in the order
 * of its record, except that the entries of an append come last. Messages with a rare component, such as a roster, do
 * not fit.
 *
 * <p>A number has 8 bytes. A name has its length in 2 bytes, and then its UTF-8. An optional number is preceded by a byte
 * that says whether it is present, and an optional boolean is one byte. {@code CompactFormsTest} pins these bytes, which
 * released nodes expect.
 */
final class CompactForms {
    private static final int ABSENT = 0;
    private static final int FALSE = 1;
    private static final int TRUE = 2;

    private CompactForms() {}

    static final class Append implements CompactForm<RaftAppend> {
        @Override
        public boolean fits(RaftAppend append) {
            return append.roster() == null && append.entries().packed() != null;
        }

        @Override
        public void write(RaftAppend append, DataOutput out) throws IOException {
            writeName(append.group(), out);
            out.writeLong(append.term());
            out.writeLong(append.previous().index());
            out.writeLong(append.previous().term());
            out.writeLong(append.commit());
            writeOptional(append.id(), out);
            out.write(Objects.requireNonNull(append.entries().packed()));
        }

        @Override
        public RaftAppend read(ByteBuffer in) {
            var group = readName(in);
            long term = in.getLong();
            var previous = new Position(in.getLong(), in.getLong());
            long commit = in.getLong();
            var id = readOptionalLong(in);
            var entries = new byte[in.remaining()];
            in.get(entries);
            return new RaftAppend(group, term, previous, commit, Entries.ofPacked(entries), id, null);
        }
    }

    static final class AppendAck implements CompactForm<RaftAppendAck> {
        @Override
        public void write(RaftAppendAck ack, DataOutput out) throws IOException {
            writeName(ack.group(), out);
            out.writeLong(ack.term());
            out.writeLong(ack.match());
        }

        @Override
        public RaftAppendAck read(ByteBuffer in) {
            return new RaftAppendAck(readName(in), in.getLong(), in.getLong());
        }
    }

    static final class Heartbeat implements CompactForm<RaftHeartbeat> {
        @Override
        public boolean fits(RaftHeartbeat heartbeat) {
            return heartbeat.roster() == null && heartbeat.silent() == null;
        }

        @Override
        public void write(RaftHeartbeat heartbeat, DataOutput out) throws IOException {
            writeName(heartbeat.group(), out);
            out.writeLong(heartbeat.term());
            out.writeLong(heartbeat.commit());
            out.writeLong(heartbeat.round());
            writeOptional(heartbeat.id(), out);
        }

        @Override
        public RaftHeartbeat read(ByteBuffer in) {
            return new RaftHeartbeat(
                    readName(in), in.getLong(), in.getLong(), in.getLong(), readOptionalLong(in), null);
        }
    }

    static final class HeartbeatAck implements CompactForm<RaftHeartbeatAck> {
        @Override
        public void write(RaftHeartbeatAck ack, DataOutput out) throws IOException {
            writeName(ack.group(), out);
            out.writeLong(ack.term());
            out.writeLong(ack.round());
        }

        @Override
        public RaftHeartbeatAck read(ByteBuffer in) {
            return new RaftHeartbeatAck(readName(in), in.getLong(), in.getLong());
        }
    }

    /** The list of beats starts with their number, in 4 bytes. */
    static final class Beats implements CompactForm<RaftBeats> {
        @Override
        public boolean fits(RaftBeats message) {
            for (var beat : message.beats()) {
                if (beat.silent() != null) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public void write(RaftBeats message, DataOutput out) throws IOException {
            out.writeInt(message.beats().size());
            for (var beat : message.beats()) {
                writeName(beat.group(), out);
                out.writeLong(beat.term());
                writeOptional(beat.commit(), out);
                out.writeLong(beat.round());
                writeOptional(beat.id(), out);
                writeOptional(beat.quiet(), out);
            }
            writeOptional(message.life(), out);
            writeOptional(message.slow(), out);
            writeOptional(message.draining(), out);
        }

        @Override
        public RaftBeats read(ByteBuffer in) {
            var beats = new ArrayList<Beat>();
            for (int left = in.getInt(); left > 0; left--) {
                beats.add(new Beat(
                        readName(in),
                        in.getLong(),
                        readOptionalLong(in),
                        in.getLong(),
                        readOptionalLong(in),
                        readOptionalBoolean(in)));
            }
            return new RaftBeats(beats, readOptionalLong(in), readOptionalBoolean(in), readOptionalBoolean(in));
        }
    }

    /** Writes the name of a group. It is also part of file names, and therefore short. */
    private static void writeName(String name, DataOutput out) throws IOException {
        var bytes = name.getBytes(StandardCharsets.UTF_8);
        out.writeShort(bytes.length);
        out.write(bytes);
    }

    private static String readName(ByteBuffer in) {
        var bytes = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static void writeOptional(@Nullable Long number, DataOutput out) throws IOException {
        out.writeBoolean(number != null);
        if (number != null) {
            out.writeLong(number);
        }
    }

    private static @Nullable Long readOptionalLong(ByteBuffer in) {
        return in.get() == ABSENT ? null : in.getLong();
    }

    private static void writeOptional(@Nullable Boolean flag, DataOutput out) throws IOException {
        out.writeByte(flag == null ? ABSENT : flag ? TRUE : FALSE);
    }

    private static @Nullable Boolean readOptionalBoolean(ByteBuffer in) {
        int flag = in.get();
        return flag == ABSENT ? null : flag == TRUE;
    }
}
