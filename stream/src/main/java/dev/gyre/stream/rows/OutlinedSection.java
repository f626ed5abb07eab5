package dev.gyre.stream.rows;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;

/**
 * The outline of one key group together with its preambles, for a host that stores each group on its own.
 *
 * @param outlines has the outline of {@code section} at position 0
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record OutlinedSection(byte[] section, Outlines outlines) {
    private static final int VERSION = 1;

    /** Reads what {@link #toBytes} has returned. */
    public static OutlinedSection fromBytes(byte[] bytes) {
        var in = new BytesIn(bytes, "the outline of a key group");
        in.readVarint(VERSION, VERSION, "the version");
        var read = new OutlinedSection(in.readBytes(), Outlines.read(in));
        in.end();
        return read;
    }

    public byte[] toBytes() {
        var out = new BytesOut();
        out.writeVarint(VERSION);
        out.writeBytes(section);
        outlines.write(out);
        return out.toBytes();
    }

    /** Returns the portions of the group, whose rows are in {@code source}. */
    public GroupPortions portions(RowCursor.Source source) {
        return new GroupPortions(new OutlinedGroup(section, outlines.at(0).orElseThrow(), outlines), source);
    }
}
