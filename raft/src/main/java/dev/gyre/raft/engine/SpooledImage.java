package dev.gyre.raft.engine;

import dev.gyre.core.disk.Headroom;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/** An image that has been written to a spool. */
record SpooledImage(Spool spool, OptionalLong sizeBytes, Optional<State.Hash> hash) implements State.Image {
    /** Copies an image, which stays open. */
    static SpooledImage of(State.Image image, Optional<Path> scratch) throws IOException {
        var spool = Spool.temporary(scratch);
        try (var out = Headroom.limit(spool.append(), scratch)) {
            image.write(out);
        } catch (IOException | RuntimeException e) {
            spool.delete();
            throw e;
        }
        return new SpooledImage(spool, image.sizeBytes(), image.hash());
    }

    @Override
    public void write(OutputStream out) throws IOException {
        try (var in = spool.read(0)) {
            in.transferTo(out);
        }
    }

    @Override
    public void close() throws IOException {
        spool.delete();
    }
}
