package dev.gyre.replica.state;

import dev.gyre.replica.DiskMachine;
import dev.gyre.replica.Machine;
import dev.gyre.replica.SnapshotCodec;
import java.util.Optional;
import java.util.function.Supplier;

/** A machine together with the way in which it is stored: by a snapshot codec, or by the machine itself. */
public sealed interface MachineHolder<S> {
    /**
     * Wraps a new machine.
     *
     * @throws IllegalArgumentException if it is to be stored as JSON, and has a field that cannot be
     */
    static <C, R, S extends Machine<C, R>> MachineHolder<S> of(
            Class<S> type, Supplier<S> factory, Optional<SnapshotCodec<S>> codec, Codecs<C, R> codecs) {
        var machine = factory.get();
        return machine instanceof DiskMachine<C, R> disk
                ? new OnDisk<>(machine, disk)
                : new InMemory<>(machine, codec.orElseGet(() -> new JsonSnapshotCodec<>(type, machine, factory, codecs.commandType(), codecs.replyType())));
    }

    /** Returns the machine. */
    S machine();

    /** A machine that is replaced by a new instance when a snapshot is restored. */
    record InMemory<S>(S machine, SnapshotCodec<S> codec) implements MachineHolder<S> {}

    /** A machine that stores itself; both components are the same object. */
    record OnDisk<S>(S machine, DiskMachine<?, ?> disk) implements MachineHolder<S> {}
}
