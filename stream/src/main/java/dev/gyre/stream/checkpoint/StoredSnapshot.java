package dev.gyre.stream.checkpoint;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.async.Promises;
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
        return openParts(store, snapshot).andThen(parts -> {
            var manifests = parts.stream()
                    .flatMap(part -> part.find(MANIFEST).map(part::read).stream())
                    .toList();
            return Promises.all(manifests).andThen(bytes -> Promise.of(decode(parts, bytes)));
        });
    }

    /** Reads {@code sections} from every part that has them. The promise fails with the first error of the store. */
    static Promise<List<Map.Entry<Section, byte[]>>> read(
            SnapshotStore store, CommittedSnapshot snapshot, List<Section> sections) {
        return openParts(store, snapshot).andThen(parts -> read(parts, sections));
    }

    /** Reads these sections from each part that has them. */
    public static Promise<List<Map.Entry<Section, byte[]>>> read(List<SnapshotPart> parts, List<Section> sections) {
        var reads = new ArrayList<Promise<Map.Entry<Section, byte[]>>>();
        for (var part : parts) {
            for (var section : sections) {
                part.find(section).ifPresent(ref -> reads.add(part.read(ref).map(bytes -> Map.entry(section, bytes))));
            }
        }
        return Promises.all(reads);
    }

    private static Promise<List<SnapshotPart>> openParts(SnapshotStore store, CommittedSnapshot snapshot) {
        return Promises.all(snapshot.parts().stream()
                .map(part -> SnapshotPart.open(store, new SnapshotStore.Stored(part.object(), part.bytes())))
                .toList());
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
