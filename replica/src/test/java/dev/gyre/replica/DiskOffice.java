package dev.gyre.replica;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/** An {@link Office} that stores itself, and loses everything since its last commit when its node crashes. */
final class DiskOffice extends Office implements DiskMachine<Office.Command, Office.Reply> {
    /** The durable content of one node's machine. */
    static final class Disk {
        Optional<Position> position = Optional.empty();
        byte[] state = new byte[0];
        int checkpoints;
        int restores;
    }

    static final int STATE_BYTES = 13;

    private final Disk disk;

    DiskOffice(Disk disk) {
        this.disk = disk;
        if (disk.position.isPresent()) {
            load(disk.state);
        }
    }

    private byte[] save() {
        return ByteBuffer.allocate(STATE_BYTES)
                .putInt(count)
                .put((byte) (isLeased ? 1 : 0))
                .putLong(noise)
                .array();
    }

    private void load(byte[] state) {
        var bytes = ByteBuffer.wrap(state);
        count = bytes.getInt();
        isLeased = bytes.get() == 1;
        noise = bytes.getLong();
    }

    @Override
    public Optional<Position> lastCommit() {
        return disk.position;
    }

    @Override
    public void commit(Position position) {
        disk.position = Optional.of(position);
        disk.state = save();
    }

    @Override
    public Checkpoint checkpoint() {
        disk.checkpoints++;
        var committed = disk.state;
        return new Checkpoint() {
            @Override
            public void write(OutputStream out) throws IOException {
                out.write(committed);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        disk.restores++;
        load(in.readAllBytes());
    }

    @Override
    public OptionalLong hash() {
        return OptionalLong.of(Arrays.hashCode(save()));
    }

    @Override
    public void close() {}
}
