package dev.gyre.stream.snapshot;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Images of tables as bytes. */
final class Images {
    private Images() {}

    static byte[] encode(ObjectTable table) {
        var out = new ByteArrayOutputStream();
        try {
            ObjectTableSnapshot.of(table).write(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    static void restore(byte[] image, ObjectTable into) {
        try {
            ObjectTableSnapshot.read(new ByteArrayInputStream(image)).restore(into);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
