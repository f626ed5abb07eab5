package dev.gyre.core.json;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One pass over the values of a binary snapshot whose forms are those of this program. */
final class BinaryReader {
    final BlockInput in;

    private final Layout[] layouts;
    private final long[] sharedPositions;
    private final @Nullable Object[] shared;
    private int nextShared;
    private int references;
    private int depth;

    BinaryReader(BlockInput in, Schema schema, List<Layout> layouts) {
        this.in = in;
        this.layouts = layouts.toArray(new Layout[0]);
        sharedPositions = schema.shared().stream().mapToLong(Long::longValue).toArray();
        shared = new Object[sharedPositions.length];
    }

    /** Reads a value with its tag. */
    @Nullable Object read() throws IOException {
        int index = nextShared < shared.length && sharedPositions[nextShared] == in.position() ? nextShared++ : -1;
        int tag = in.readIndex(Form.FIRST + layouts.length);
        if (tag < Form.FIRST) {
            return tag == Form.NULL ? null : readReference();
        }
        BinaryWriter.requireShallow(++depth);
        var value = layouts[tag - Form.FIRST].read(this);
        depth--;
        if (index >= 0) {
            shared[index] = value;
        }
        return value;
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
