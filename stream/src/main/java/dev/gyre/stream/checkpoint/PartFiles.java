package dev.gyre.stream.checkpoint;

import dev.gyre.core.Promise;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.rows.DatabaseImage;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SectionRef;
import dev.gyre.stream.snapshot.SnapshotPart;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The files of state on disk that parts need. The job's log does not list them, since there may be thousands. */
final class PartFiles {
    private record Files(Optional<SectionRef> image, List<String> objects) {}

    private final TreeMap<String, Files> byPart = new TreeMap<>();

    /** Returns the files of a part. The part is read once, and an image that it shares with a known one not at all. */
    Promise<List<String>> read(SnapshotStore store, SnapshotStore.Stored part, boolean refersToOthers) {
        var known = byPart.get(part.name());
        if (known != null) {
            return Promises.ok(known.objects);
        }
        return (refersToOthers ? findShared(store, part) : open(store, part)).map(files -> {
            byPart.put(part.name(), files);
            return files.objects;
        });
    }

    private Promise<Files> findShared(SnapshotStore store, SnapshotStore.Stored part) {
        return SnapshotPart.readIndex(store, part).andThen(index -> {
            var image = index.stream()
                    .filter(ref -> ref.section().equals(Section.DATABASE_IMAGE))
                    .findFirst();
            return byPart.values().stream()
                    .filter(files -> files.image.equals(image))
                    .findFirst()
                    .map(files -> Promises.ok(files))
                    .orElseGet(() -> open(store, part));
        });
    }

    private static Promise<Files> open(SnapshotStore store, SnapshotStore.Stored part) {
        return SnapshotPart.open(store, part)
                .map(opened -> new Files(
                        opened.find(Section.DATABASE_IMAGE),
                        opened.image().stream()
                                .flatMap(image -> image.files().stream())
                                .map(DatabaseImage.StoredFile::object)
                                .toList()));
    }

    /** Returns the files of a part that has been read. */
    Stream<String> of(String part) {
        return Optional.ofNullable(byPart.get(part)).stream().flatMap(files -> files.objects.stream());
    }

    /** Forgets all parts that are not among {@code objects}, and returns their files. */
    List<String> retain(Set<String> objects) {
        var released = byPart.keySet().stream()
                .filter(part -> !objects.contains(part))
                .flatMap(this::of)
                .distinct()
                .toList();
        byPart.keySet().retainAll(objects);
        return released;
    }
}
