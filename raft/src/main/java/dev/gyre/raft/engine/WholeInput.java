package dev.gyre.raft.engine;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Reads a backup into one array. */
public final class WholeInput {
    private WholeInput() {}

    /** Works like {@link InputStream#readAllBytes}, but does not hold the bytes twice if the stream knows its length. */
    public static byte[] read(InputStream in) throws IOException {
        var known = new byte[in.available()];
        int count = in.readNBytes(known, 0, known.length);
        var rest = in.readAllBytes();
        if (count == known.length && rest.length == 0) {
            return known;
        }
        var all = Arrays.copyOf(known, Math.addExact(count, rest.length));
        System.arraycopy(rest, 0, all, count, rest.length);
        return all;
    }
}
