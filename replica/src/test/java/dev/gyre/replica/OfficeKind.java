package dev.gyre.replica;

import dev.gyre.core.collect.FreezableMap;
import dev.gyre.core.collect.FreezableSortedMap;
import dev.gyre.replica.Mishaps.Call;
import dev.gyre.replica.Office.Command;
import dev.gyre.replica.Office.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The ways to store an {@link Office}. These machines announce every call, so that it can go wrong. */
enum OfficeKind {
    MAPS,
    CODEC,
    DISK;

    /** Returns the calls that such a machine receives. */
    List<Call> calls() {
        return Stream.of(Call.values())
                .filter(call -> switch (call) {
                    case APPLY, TIMER, SESSION_ENDED, QUERY, IS_QUERY, GROWTH, OPEN -> true;
                    case COPY -> this == CODEC;
                    case WRITE, READ, HASH -> this != MAPS;
                    case LAST_COMMIT, COMMIT, SIZE, CHECKPOINT, CLOSE_CHECKPOINT, CLOSE -> this == DISK;
                })
                .toList();
    }

    ReplicaSpec<Command, Reply, ?> spec(
            DiskOffice.Disk disk, BiConsumer<Long, Office.Counted> auditor, Consumer<Call> calls) {
        var hooks = new Hooks(auditor, calls);
        return switch (this) {
            case MAPS -> ReplicaSpec.of(InMaps.class, () -> hooks.open(new InMaps()));
            case CODEC ->
                ReplicaSpec.of(Copied.class, () -> hooks.open(new Copied())).withSnapshotCodec(new Codec(hooks));
            case DISK -> ReplicaSpec.of(OnDisk.class, () -> hooks.open(new OnDisk(disk)));
        };
    }

    private record Hooks(BiConsumer<Long, Office.Counted> auditor, Consumer<Call> calls) {
        <S extends Office> S open(S office) {
            calls.accept(Call.OPEN);
            return attach(office);
        }

        <S extends Office> S attach(S office) {
            office.auditor = auditor;
            office.calls = calls;
            return office;
        }
    }

    /** Files its counts in freezable maps. If a snapshot has lost or gained an entry, the count jumps, which the history shows. */
    static final class InMaps extends Office {
        final FreezableMap<Integer, Counted> evenIds = new FreezableMap<>();
        final FreezableSortedMap<Integer, Counted> oddIds = new FreezableSortedMap<>();

        @Override
        public Reply apply(Command command, Context<Command, Reply> context) {
            if (command instanceof Fail) {
                evenIds.clear();
            }
            var reply = super.apply(command, context);
            if (command instanceof Count(int id)) {
                Map<Integer, Counted> ids = id % 2 == 0 ? evenIds : oddIds;
                count += evenIds.size() + oddIds.size() + 1 == count ? 0 : 1000;
                ids.put(id, (Counted) reply);
            }
            return reply;
        }

        @Override
        public void sessionEnded(long session, Context<Command, Reply> context) {
            calls.accept(Call.SESSION_ENDED);
        }
    }

    static final class Copied extends Office {
        @Override
        public Optional<Copied> copyForSnapshot() {
            calls.accept(Call.COPY);
            var copy = new Copied();
            copy.load(save());
            return Optional.of(copy);
        }

        @Override
        public void sessionEnded(long session, Context<Command, Reply> context) {
            calls.accept(Call.SESSION_ENDED);
        }
    }

    private record Codec(Hooks hooks) implements SnapshotCodec<Copied> {
        @Override
        public void write(Copied office, OutputStream out) throws IOException {
            hooks.calls.accept(Call.WRITE);
            out.write(office.save());
        }

        @Override
        public Copied read(InputStream in) throws IOException {
            hooks.calls.accept(Call.READ);
            var office = hooks.attach(new Copied());
            office.load(in.readAllBytes());
            return office;
        }

        @Override
        public long hash(Copied office) {
            hooks.calls.accept(Call.HASH);
            return Arrays.hashCode(office.save());
        }
    }

    static final class OnDisk extends DiskOffice {
        OnDisk(Disk disk) {
            super(disk);
        }

        @Override
        public void sessionEnded(long session, Context<Command, Reply> context) {
            calls.accept(Call.SESSION_ENDED);
        }
    }
}
