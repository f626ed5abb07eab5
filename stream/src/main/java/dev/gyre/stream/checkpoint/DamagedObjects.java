package dev.gyre.stream.checkpoint;

import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.rows.DatabaseImage;
import dev.gyre.stream.snapshot.SectionRef;
import dev.gyre.stream.snapshot.SnapshotPart;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The stored objects that a node knows to be damaged. Its worker does not refer to them in further snapshots, and so stores
 * their state again. They are forgotten when the last snapshot no longer needs them.
 */
public final class DamagedObjects {
    private static final Logger log = SafeLogger.of(DamagedObjects.class);

    /**
     * The finding of a reader.
     *
     * @param snapshot the snapshot that it was reading
     * @param objects the objects of which at least one is damaged
     */
    public record Damage(long snapshot, List<String> objects, String reason) {}

    private final TreeMap<String, Damage> byObject = new TreeMap<>();
    private boolean isChecking;
    private long checked;

    /** Returns the objects from which a section is read. */
    public static List<String> behind(SnapshotPart part, SectionRef section) {
        return Stream.concat(Stream.of(section.object()), part.isOutline(section) ? filesOf(part) : Stream.empty())
                .toList();
    }

    private static Stream<String> filesOf(SnapshotPart part) {
        return part.image().stream().flatMap(image -> image.files().stream()).map(DatabaseImage.StoredFile::object);
    }

    /** Records damage, and returns whether it is new. */
    public boolean add(Damage damage) {
        if (byObject.keySet().containsAll(damage.objects)) {
            return false;
        }
        damage.objects.forEach(object -> byObject.putIfAbsent(object, damage));
        checked = 0;
        log.warn("{}", problemOf(damage));
        return true;
    }

    public boolean contains(String object) {
        return byObject.containsKey(object);
    }

    public Optional<Problem> notice() {
        return byObject.values().stream().findFirst().map(DamagedObjects::problemOf);
    }

    private static Problem problemOf(Damage damage) {
        return JobProblem.SNAPSHOT_DAMAGED.problem(
                "the job may be unable to recover from its last snapshot: " + damage.reason
                        + ". Keep it running and take a snapshot, which stores that state again if the worker's copy is intact."
                        + " If it cannot start, put back a copy of the file, or resume from an older snapshot");
    }

    /**
     * Forgets what the last snapshot does not need. Call this periodically.
     *
     * @param onRemaining receives the damage that a new snapshot still has, of which its worker may not have heard
     */
    public void check(CommittedSnapshot last, SnapshotStore store, Consumer<Damage> onRemaining) {
        if (byObject.isEmpty() || isChecking || checked == last.snapshot()) {
            return;
        }
        isChecking = true;
        checked = last.snapshot();
        StoredSnapshot.open(store, last).whenDone(outcome -> {
            isChecking = false;
            if (outcome
                    instanceof Outcome.Ok<StoredSnapshot>(var stored)) { // otherwise the notice stays until the next
                var needed = new TreeSet<>(last.objects());
                stored.parts().stream().flatMap(DamagedObjects::filesOf).forEach(needed::add);
                byObject.entrySet()
                        .removeIf(
                                each -> each.getValue().snapshot < last.snapshot() && !needed.contains(each.getKey()));
                for (var damage : List.copyOf(new LinkedHashSet<>(byObject.values()))) {
                    onRemaining.accept(new Damage(
                            damage.snapshot,
                            damage.objects.stream().filter(this::contains).toList(),
                            damage.reason));
                }
            }
        });
    }
}
