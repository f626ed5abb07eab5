package dev.gyre.replica;

import dev.gyre.replica.Mishaps.Call;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/** An {@link Office} that stores itself, and loses everything since its last commit when its node crashes. */
class DiskOffice extends Office implements DiskMachine<Office.Command, Office.Reply> {
    /** The durable content of one node's machine. */
    static final class Disk {
        Optional<Position> position = Optional.empty();
        byte[] state = new byte[0];
        int checkpoints;
        int restores;
    }

    private final Disk disk;

    DiskOffice(Disk disk) {
        this.disk = disk;
        if (disk.position.isPresent()) {
            load(disk.state);
        }
    }

    @Override
    public Optional<Position> lastCommit() {
        calls.accept(Call.LAST_COMMIT);
        return disk.position;
    }

    @Override
    public void commit(Position position) {
        calls.accept(Call.COMMIT);
        disk.position = Optional.of(position);
        disk.state = save();
    }

    @Override
    public Checkpoint checkpoint() {
        calls.accept(Call.CHECKPOINT);
        disk.checkpoints++;
        var committed = disk.state;
        return new Checkpoint() {
            @Override
            public void write(OutputStream out) throws IOException {
                calls.accept(Call.WRITE);
                out.write(committed);
            }

            @Override
            public void close() {
                calls.accept(Call.CLOSE_CHECKPOINT);
            }
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        disk.restores++;
        load(in.readAllBytes());
        calls.accept(Call.READ);
    }

    @Override
    public OptionalLong hash() {
        calls.accept(Call.HASH);
        return OptionalLong.of(Arrays.hashCode(save()));
    }

    @Override
    public void close() {
        calls.accept(Call.CLOSE);
    }

    @Override
    public OptionalLong sizeBytes() {
        calls.accept(Call.SIZE);
        return OptionalLong.of(STATE_BYTES);
    }
}
