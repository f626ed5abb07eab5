package dev.gyre.replica.state;

import dev.gyre.core.json.StateCodec;
import dev.gyre.raft.engine.State;
import dev.gyre.raft.engine.WholeInput;
import dev.gyre.replica.Machine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Stores a machine in memory with its {@link MachineFormat}. */
final class HeapStorage<C, R, S extends Machine<C, R>> extends MachineStorage<C, R, S> implements State.InMemory {
    private final Supplier<S> factory;
    private final MachineFormat<S> format;

    /** The initial state as JSON, from which a rollback can start even if the factory returns a singleton. */
    private final byte[] initial;

    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    private record Buffered(byte[] head, byte[] machine, OptionalLong sizeBytes) implements Image {
        @Override
        public void write(OutputStream out) throws IOException {
            out.write(head);
            out.write(machine);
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
        format = program.snapshotCodec()
                .<MachineFormat<S>>map(MachineFormat.Custom::new)
                .orElseGet(() -> new MachineFormat.Json<>(StateCodec.withFactory(
                        program.type(),
                        machine,
                        factory,
                        codecs.commandType().getRawClass(),
                        codecs.replyType().getRawClass())));
        try {
            initial = program.snapshotCodec().isEmpty() ? format.encode(machine) : new byte[0];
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
        return OptionalLong.of(format.hash(replicated.machine()));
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
        var bytes = format.encode(machine);
        return new Buffered(head, bytes, OptionalLong.of(format.sizeOf(bytes)));
    }

    private Replacement decode(InputStream in, Consumer<S> installation) throws IOException {
        var bytes = WholeInput.read(in);
        var machine = format.decode(bytes);
        return new Decoded(format.sizeOf(bytes), () -> installation.accept(machine));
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
        return format.measure(replicated.machine());
    }

    @Override
    public void reset() throws IOException {
        if (program.snapshotCodec().isEmpty()) {
            replicated.reset(format.decode(initial));
        } else {
            resetTo(factory.get());
        }
    }
}
