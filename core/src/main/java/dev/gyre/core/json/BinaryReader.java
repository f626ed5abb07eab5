package dev.gyre.core.json;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One pass over the values of a binary snapshot whose forms are those of this program. */
final class BinaryReader {
    /** Stands for a value that a {@linkplain #discarding discarding} reader has read and not kept. */
    private static final Object DISCARDED = new Object();

    /** Enough for a thousand small items, and little enough to be collected young. */
    private static final int PORTION_BYTES = 1 << 16;

    final BlockInput in;

    private final Layout[] layouts;
    private final long[] sharedPositions;
    private final @Nullable Object[] shared;
    private final boolean isDiscarding;
    private int nextShared;
    private int references;
    private int depth;

    BinaryReader(BlockInput in, Schema schema, List<Layout> layouts) {
        this(in, schema, layouts, false);
    }

    private BinaryReader(BlockInput in, Schema schema, List<Layout> layouts, boolean isDiscarding) {
        this.in = in;
        this.isDiscarding = isDiscarding;
        this.layouts = layouts.toArray(new Layout[0]);
        sharedPositions = schema.shared().stream().mapToLong(Long::longValue).toArray();
        shared = new Object[sharedPositions.length];
    }

    /**
     * Returns a reader that only proves that the values can be read. It builds a large container in portions, and discards each
     * portion, each larger value, and each object that is referenced again. An owner is built without its discarded parts, or not
     * at all if its constructor takes one.
     */
    static BinaryReader discarding(BlockInput in, Schema schema, List<Layout> layouts) {
        return new BinaryReader(in, schema, layouts, true);
    }

    boolean isDiscarding() {
        return isDiscarding;
    }

    /** Returns whether a result of {@link #read} stands for a value that was not kept. */
    @SuppressWarnings("ReferenceEquality") // a marker
    static boolean isDiscarded(@Nullable Object value) {
        return value == DISCARDED;
    }

    /** Returns the result for a value that cannot be built, because a part of it was not kept. */
    static Object discarded() {
        return DISCARDED;
    }

    /** Returns whether the values since a position are too large to keep. */
    boolean endsPortion(long start) {
        return isDiscarding && in.position() - start > PORTION_BYTES;
    }

    /** Reads a value with its tag. */
    @Nullable Object read() throws IOException {
        long start = in.position();
        int index = nextShared < shared.length && sharedPositions[nextShared] == start ? nextShared++ : -1;
        int tag = in.readIndex(Form.FIRST + layouts.length);
        if (tag < Form.FIRST) {
            return tag == Form.NULL ? null : readReference();
        }
        BinaryWriter.requireShallow(++depth);
        var value = layouts[tag - Form.FIRST].read(this);
        depth--;
        if (index >= 0) {
            shared[index] = isDiscarding ? DISCARDED : value;
        }
        return endsPortion(start) ? DISCARDED : value;
    }

    private Object readReference() throws IOException {
        references++;
        int index = Arrays.binarySearch(sharedPositions, in.readUnsigned());
        var value = index < 0 ? null : shared[index];
        if (value == null) {
            throw BlockInput.damaged("a reference leads to no object");
        }
        return value;
    }

    /** Returns the number of references so far to objects that have several. */
    int sharedObjects() {
        return nextShared + references;
    }
}
