package dev.gyre.bench.bugs.percolator;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.Storage;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The versions and locks of one node's keys. A reply waits until everything that it reveals is durable. */
final class Tablet {
    /** A record of the journal, which has exactly one of its components. */
    record Change(Msg.@Nullable Prewrite prewrite, Msg.@Nullable Commit commit, Msg.@Nullable Rollback rollback) {}

    /** The committed writes of each key, by commit timestamp. */
    private final SortedMap<Long, NavigableMap<Long, Msg.Prewrite>> versions = new TreeMap<>();

    private final SortedMap<Long, Msg.Prewrite> locks = new TreeMap<>();
    private final Set<Msg.Rollback> rollbacks = new HashSet<>();
    private final PlantedBug<PercolatorBug> bug;
    private final Journal<Change> journal;

    Tablet(Storage storage, PlantedBug<PercolatorBug> bug) {
        this.bug = bug;
        journal = new Journal<>(storage, "tablet", Change.class, Journal.Flaw.NONE, this::apply);
    }

    List<Msg.Prewrite> locks() {
        return List.copyOf(locks.values());
    }

    boolean holdsLock(Msg.ToTablet request) {
        var lock = locks.get(request.key());
        return lock != null && lock.start() == request.start();
    }

    void serve(Msg.ToTablet request, Consumer<Msg> reply) {
        var result = switch (request) {
            case Msg.Get(long key, long start) -> get(key, start);
            case Msg.Prewrite prewrite -> prewrite(prewrite);
            case Msg.Commit commit -> commit(commit);
            case Msg.Rollback rollback -> rollBack(rollback);
        };
        journal.whenDurable(() -> reply.accept(result));
    }

    private Msg get(long key, long start) {
        var lock = locks.get(key);
        if (lock != null && lock.start() < start) {
            return new Msg.Aborted(); // The holder may yet commit with an earlier timestamp than the reader's.
        }
        var version = versionsOf(key).floorEntry(start);
        return new Msg.Value(
                key, version == null ? List.of() : version.getValue().list());
    }

    private Msg prewrite(Msg.Prewrite request) {
        if (!locks.containsKey(request.key())
                && versionsOf(request.key()).higherKey(request.start()) == null
                && !rollbacks.contains(new Msg.Rollback(request.key(), request.start()))) {
            store(new Change(request, null, null));
        }
        return holdsLock(request) ? new Msg.Locked() : new Msg.Aborted();
    }

    private Msg commit(Msg.Commit request) {
        if (holdsLock(request)) {
            store(new Change(null, request, null));
        }
        return fate(request);
    }

    private Msg rollBack(Msg.Rollback request) {
        var fate = fate(request);
        if (fate instanceof Msg.Aborted && (holdsLock(request) || !bug.is(PercolatorBug.ROLLBACK_NOT_RECORDED))) {
            store(new Change(null, null, request));
        }
        return fate;
    }

    private Msg fate(Msg.ToTablet request) {
        for (var version : versionsOf(request.key())
                .tailMap(request.start(), false)
                .reversed()
                .entrySet()) {
            if (version.getValue().start() == request.start()) {
                return new Msg.Committed(version.getKey());
            }
            if (bug.is(PercolatorBug.OLDER_COMMIT_OVERLOOKED)) {
                break;
            }
        }
        return new Msg.Aborted();
    }

    private NavigableMap<Long, Msg.Prewrite> versionsOf(long key) {
        return versions.computeIfAbsent(key, first -> new TreeMap<>());
    }

    private void store(Change change) {
        apply(change);
        journal.append(change);
    }

    private void apply(Change change) {
        var lock = change.prewrite();
        var commit = change.commit();
        var rollback = change.rollback();
        if (lock != null) {
            locks.put(lock.key(), lock);
        } else if (commit != null) {
            versionsOf(commit.key()).put(commit.timestamp(), Objects.requireNonNull(locks.remove(commit.key())));
        } else if (rollback != null) {
            rollbacks.add(rollback);
            if (holdsLock(rollback) || bug.is(PercolatorBug.FOREIGN_LOCK_REMOVED)) {
                locks.remove(rollback.key());
            }
        }
    }
}
