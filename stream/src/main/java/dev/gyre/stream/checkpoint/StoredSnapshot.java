package dev.gyre.stream.checkpoint;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.manifest.Manifest;
import dev.gyre.stream.manifest.StoredState;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SnapshotPart;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A committed snapshot whose indexes and manifests have been read, but none of its state.
 *
 * @param parts in the order in which the committed snapshot lists them
 */
public record StoredSnapshot(List<SnapshotPart> parts, StoredState state) {
    /** The section of each part that holds the manifest. No operator has a blank name. */
    static final Section MANIFEST = new Section(" ", Section.NO_GROUP);

    /** Reads the index and the manifest of every part. The promise fails with the first error of the store. */
    public static Promise<StoredSnapshot> open(SnapshotStore store, CommittedSnapshot snapshot) {
        return afterAll(openParts(store, snapshot), parts -> {
            var manifests = parts.stream()
                    .flatMap(part -> part.find(MANIFEST).map(part::read).stream())
                    .toList();
            return afterAll(manifests, bytes -> Promise.of(decode(parts, bytes)));
        });
    }

    /** Reads {@code sections} from every part that has them. The promise fails with the first error of the store. */
    static Promise<List<Map.Entry<Section, byte[]>>> read(
            SnapshotStore store, CommittedSnapshot snapshot, List<Section> sections) {
        return afterAll(openParts(store, snapshot), parts -> {
            var reads = new ArrayList<Promise<Map.Entry<Section, byte[]>>>();
            for (var part : parts) {
                for (var section : sections) {
                    part.find(section)
                            .ifPresent(ref -> reads.add(part.read(ref)
                                    .then(read -> Promise.of(read.map(bytes -> Map.entry(section, bytes))))));
                }
            }
            return afterAll(reads, all -> Promise.of(new Outcome.Ok<>(all)));
        });
    }

    private static List<Promise<SnapshotPart>> openParts(SnapshotStore store, CommittedSnapshot snapshot) {
        return snapshot.parts().stream()
                .map(part -> SnapshotPart.open(store, new SnapshotStore.Stored(part.object(), part.bytes())))
                .toList();
    }

    private static <T, U> Promise<U> afterAll(List<Promise<T>> reads, Function<List<T>, Promise<U>> next) {
        return Promise.all(reads).then(all -> {
            var errors = Outcomes.errors(all.orThrow());
            return errors.isEmpty()
                    ? next.apply(all.orThrow().stream().map(Outcome::orThrow).toList())
                    : Promise.of(new Outcome.Failed<>(errors.getFirst()));
        });
    }

    private static Outcome<StoredSnapshot> decode(List<SnapshotPart> parts, List<byte[]> manifests) {
        Optional<Manifest> manifest;
        try {
            manifest = manifests.stream().map(Manifest::fromBytes).reduce(Manifest::withTypesOf);
        } catch (IllegalArgumentException e) {
            return new Outcome.Failed<>(new RpcError(SnapshotStore.DAMAGED, String.valueOf(e.getMessage())));
        }
        var names = new TreeSet<String>();
        var keyedNames = new TreeSet<String>();
        for (var part : parts) {
            for (var ref : part.sections()) {
                var section = ref.section();
                if (!section.operator().isBlank()) {
                    names.add(section.operator());
                }
                if (section.group() != Section.NO_GROUP) {
                    keyedNames.add(section.operator());
                }
            }
        }
        return new Outcome.Ok<>(new StoredSnapshot(parts, new StoredState(manifest, names, keyedNames)));
    }
}
