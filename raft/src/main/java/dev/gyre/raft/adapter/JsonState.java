package dev.gyre.raft.adapter;

import dev.gyre.core.json.StateCodec;
import dev.gyre.core.json.UnrestorableStateException;
import dev.gyre.raft.engine.State;
import dev.gyre.raft.engine.StateSize;
import dev.gyre.raft.engine.WholeInput;
import dev.gyre.raft.replicated.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;

/** The state of a {@code ReplicatedNode}. Its snapshots and its backups are both the JSON of its record. */
public final class JsonState<M, S extends StateMachine<M>> implements State.InMemory {
    private final Class<S> type;
    private final StateCodec<S> codec;

    /** A restore replaces it on a background thread, while the node's thread asks it whether a request is a read. */
    private volatile S machine;

    public JsonState(Class<M> messages, Class<S> type, S first) {
        this.type = type;
        codec = StateCodec.of(type, first, messages);
        machine = first;
    }

    public S machine() {
        return machine;
    }

    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    private record Json(byte[] bytes, OptionalLong sizeBytes) implements Image {
        @Override
        public void write(OutputStream out) throws IOException {
            out.write(bytes);
        }
    }

    @Override
    public Capture snapshot(long logIndex) {
        return backup();
    }

    @Override
    public Capture backup() {
        Optional<S> copy = machine.copyForSnapshot().map(type::cast);
        var source = copy.orElse(machine);
        return new Capture(copy.isPresent(), () -> {
            try {
                var json = codec.encode(source);
                return new Json(json, OptionalLong.of(StateSize.of(json)));
            } catch (UnrestorableStateException e) {
                throw new IOException(e.getMessage(), e);
            }
        });
    }

    @Override
    public Replacement readSnapshot(InputStream in) throws IOException {
        var json = WholeInput.read(in);
        var decoded = codec.decode(json);
        long sizeBytes = StateSize.of(json);
        return new Replacement() {
            @Override
            public long sizeBytes() {
                return sizeBytes;
            }

            @Override
            public void install() {
                machine = decoded;
            }
        };
    }

    @Override
    public Replacement readBackup(Callable<InputStream> backup) throws Exception {
        try (var in = backup.call()) {
            return readSnapshot(in);
        }
    }

    @Override
    public long measure() {
        return codec.writeSnapshot(machine, StateSize::new).bytes();
    }
}
