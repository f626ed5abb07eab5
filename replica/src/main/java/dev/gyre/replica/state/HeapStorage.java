package dev.gyre.replica.state;

import dev.gyre.raft.engine.State;
import dev.gyre.raft.engine.StateSize;
import dev.gyre.raft.engine.WholeInput;
import dev.gyre.replica.Machine;
import dev.gyre.replica.SnapshotCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Stores a machine in memory with its {@link SnapshotCodec}. Its size is estimated from what that writes. */
final class HeapStorage<C, R, S extends Machine<C, R>> extends MachineStorage<C, R, S> implements State.InMemory {
    private final Supplier<S> factory;
    private final SnapshotCodec<S> codec;

    /** The initial state as JSON, from which a rollback can start even if the factory returns a singleton. */
    private final ByteArrayOutputStream initial = new ByteArrayOutputStream();

    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    private record Buffered(byte[] head, ByteArrayOutputStream machine, OptionalLong sizeBytes) implements Image {
        @Override
        public void write(OutputStream out) throws IOException {
            out.write(head);
            machine.writeTo(out);
        }
    }

    private record Decoded(long sizeBytes, Runnable installation) implements Replacement {
        @Override
        public void install() {
            installation.run();
        }
    }

    HeapStorage(Program<C, R, S> program, S machine, Supplier<S> factory) {
        super(program, machine);
        this.factory = factory;
        var codecs = program.codecs();
        codec = program.snapshotCodec()
                .orElseGet(() -> new JsonSnapshotCodec<>(
                        program.type(),
                        machine,
                        factory,
                        codecs.commandType().getRawClass(),
                        codecs.replyType().getRawClass()));
        try {
            if (program.snapshotCodec().isEmpty()) {
                codec.write(machine, initial);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public State state() {
        return this;
    }

    @Override
    public OptionalLong hash() throws IOException {
        return OptionalLong.of(codec.hash(replicated.machine()));
    }

    @Override
    public Optional<S> comparable() {
        return program.snapshotCodec().isEmpty() ? Optional.of(replicated.machine()) : Optional.empty();
    }

    @Override
    public Capture snapshot(long logIndex) {
        return capture(() -> snapshotHead(logIndex));
    }

    @Override
    public Capture backup() {
        return capture(this::backupHead);
    }

    private Capture capture(Supplier<byte[]> head) {
        Optional<S> copy = replicated.machine().copyForSnapshot().map(program.type()::cast);
        if (copy.isEmpty()) {
            return new Capture(false, () -> encode(head.get(), replicated.machine()));
        }
        var current = head.get();
        return new Capture(true, () -> encode(current, copy.get()));
    }

    private Image encode(byte[] head, S machine) throws IOException {
        var bytes = new ByteArrayOutputStream();
        codec.write(machine, bytes);
        var size = new StateSize();
        bytes.writeTo(size);
        return new Buffered(
                head, bytes, OptionalLong.of(program.snapshotCodec().isEmpty() ? size.bytes() : bytes.size()));
    }

    private Replacement decode(InputStream in, Consumer<S> installation) throws IOException {
        var bytes = WholeInput.read(in);
        var machine = codec.read(new ByteArrayInputStream(bytes));
        long sizeBytes = program.snapshotCodec().isEmpty() ? StateSize.of(bytes) : bytes.length;
        return new Decoded(sizeBytes, () -> installation.accept(machine));
    }

    @Override
    public Replacement readSnapshot(InputStream in) throws IOException {
        var head = readHead(in);
        return decode(in, machine -> replicated.replace(machine, head.ledger(), head.logIndex()));
    }

    @Override
    public Replacement readBackup(Callable<InputStream> backup) throws Exception {
        try (var in = backup.call()) {
            var head = Backup.read(in, program);
            return decode(in, machine -> replicated.restore(machine, head));
        }
    }

    @Override
    public long measure() throws IOException {
        return encode(new byte[0], replicated.machine()).sizeBytes().orElseThrow();
    }

    @Override
    public void reset() throws IOException {
        if (program.snapshotCodec().isEmpty()) {
            replicated.reset(codec.read(new ByteArrayInputStream(initial.toByteArray())));
        } else {
            resetTo(factory.get());
        }
    }
}
