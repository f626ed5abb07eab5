package dev.gyre.stream.rows;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.ValueWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The sections of a part that have {@link RowsReference}s, and the preambles of these. */
public final class Outlines {
    private final List<Preamble> preambles = new ArrayList<>();
    private final Map<Preamble, Integer> preambleNumbers = new LinkedHashMap<>();

    /** By the position of a section in the index of its part, the outlines. */
    private final SortedMap<Integer, Outline> byPosition = new TreeMap<>();

    private final List<Integer> openOffsets = new ArrayList<>();
    private long openBytes;

    /**
     * One section.
     *
     * @param offsets where its references begin
     * @param rowBytes the size of the rows that they stand for
     */
    public record Outline(List<Integer> offsets, long rowBytes) {}

    /** Returns the number of a preamble, which is added if it is new. */
    public int numberOf(Preamble preamble) {
        return preambleNumbers.computeIfAbsent(preamble, added -> {
            preambles.add(added);
            return preambles.size() - 1;
        });
    }

    public List<Preamble> preambles() {
        return List.copyOf(preambles);
    }

    /** Returns the preamble of a reference. */
    public Preamble preambleOf(RowsReference reference) {
        return preambles.get(reference.preamble());
    }

    /** Appends a reference to the section that is being written, for rows of about {@code rowBytes} bytes. */
    public void add(RowsReference reference, long rowBytes, ValueWriter out) {
        openOffsets.add(out.offset());
        openBytes += rowBytes;
        reference.write(out);
    }

    /**
     * Ends the section that is being written, and returns its outline unless it has no references.
     *
     * @param start the {@linkplain ValueWriter#offset offset} at which the section began
     */
    public Optional<Outline> endSection(int position, int start) {
        if (!openOffsets.isEmpty()) {
            byPosition.put(
                    position,
                    new Outline(openOffsets.stream().map(at -> at - start).toList(), openBytes));
            openOffsets.clear();
            openBytes = 0;
        }
        return at(position);
    }

    /** Returns the outline at a position in the index, or empty if that section is complete in itself. */
    public Optional<Outline> at(int position) {
        return Optional.ofNullable(byPosition.get(position));
    }

    public boolean isEmpty() {
        return byPosition.isEmpty();
    }

    void write(BytesOut out) {
        out.writeVarint(preambles.size());
        preambles.forEach(preamble -> preamble.write(out));
        out.writeVarint(byPosition.size());
        byPosition.forEach((position, outline) -> {
            out.writeVarint(position);
            out.writeVarint(outline.rowBytes);
            out.writeVarint(outline.offsets.size());
            outline.offsets.forEach(out::writeVarint);
        });
    }

    static Outlines read(BytesIn in) {
        var outlines = new Outlines();
        for (int left = in.readCount(1); left > 0; left--) {
            outlines.preambles.add(Preamble.read(in));
        }
        for (int left = in.readCount(1); left > 0; left--) {
            int position = in.readVarint(0, Integer.MAX_VALUE, "a position");
            long rowBytes = in.readVarint();
            var offsets = new ArrayList<Integer>();
            for (int count = in.readCount(1); count > 0; count--) {
                offsets.add(in.readVarint(0, Integer.MAX_VALUE, "an offset"));
            }
            outlines.byPosition.put(position, new Outline(offsets, rowBytes));
        }
        return outlines;
    }
}
