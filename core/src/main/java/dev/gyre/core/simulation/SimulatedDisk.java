package dev.gyre.core.simulation;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageException.Kind;
import dev.gyre.core.StorageFile;
import dev.gyre.core.audit.Resource;
import dev.gyre.core.harness.Dice;
import dev.gyre.core.health.Watch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The disk of a simulated node, which survives its crashes. Not thread-safe.
 *
 * <p>The disk guarantees only what a sync has confirmed. A crash may keep, drop or tear any other change, to contents
 * and to names alike. Changes to names survive in the order in which they were made, as on a journaling file system. On
 * request, the disk also fills up, slows down, hangs, fails syncs and flips bits.
 */
final class SimulatedDisk {
    /** The duration of a sync on a healthy disk. */
    private static final Latency SYNC = Latency.exponential(Duration.ofNanos(500_000));

    // The subjects of the dice.
    private static final int DURATIONS = 0;
    private static final int LOSSES = 1;

    private final String node;
    private final Timeline timeline;
    private final Dice random;
    private final Consumer<String> observer;
    private final Set<Sync> pendingSyncs = new LinkedHashSet<>();
    private final List<NameChange> unsynced = new ArrayList<>();
    private SortedMap<String, SimulatedFileContents> visible = new TreeMap<>();
    private final SortedMap<String, SimulatedFileContents> durable = new TreeMap<>();
    private long namesSettled;
    private double usualSlowness = 1;
    private double slowdown = 1;
    private double workSlowness = 1;
    private long totalBytes = Long.MAX_VALUE;
    private long capacityBytes = Long.MAX_VALUE;
    private boolean isFull;
    private boolean isFailing;
    private boolean isHung;
    private boolean hasSyncFailed;
    private boolean hasFolderSyncFailed;
    /** The watch of the incarnation that has mounted this disk. */
    private Optional<Watch> watch = Optional.empty();

    /** The creation, renaming or deletion of a file. */
    @FunctionalInterface
    private interface NameChange {
        void applyTo(SortedMap<String, SimulatedFileContents> names);
    }

    /** The incarnation of the node that has mounted the disk. */
    @FunctionalInterface
    interface Incarnation {
        /** Runs the completion of a sync on the node, immediately or once the node is resumed. */
        void run(Runnable action);
    }

    /**
     * Creates an empty disk.
     *
     * @param random determines the duration of syncs and the effects of a crash
     * @param observer receives a short description of each disk event, for the trace
     */
    SimulatedDisk(String node, Timeline timeline, RandomGenerator random, Consumer<String> observer) {
        this.node = node;
        this.timeline = timeline;
        this.random = Dice.of(random);
        this.observer = observer;
    }

    /** Reports the progress of syncs to a watch of the current incarnation. */
    Storage mount(Incarnation incarnation, Watch syncs) {
        watch = Optional.of(syncs);
        return mount(incarnation);
    }

    /**
     * Returns the view of the disk for one incarnation of the node. If a sync has failed since the last power loss,
     * all that is visible first becomes durable, as on a real host.
     */
    Storage mount(Incarnation incarnation) {
        if (hasSyncFailed) {
            hasSyncFailed = false;
            visible.values().forEach(SimulatedFileContents::rewrite);
            settleNames(namesSettled + unsynced.size(), () -> true);
        }
        return new Mount(incarnation);
    }

    /** Multiplies the duration of syncs by {@code factor} whenever the disk is not slowed down further. */
    void setUsualSlowness(double factor) {
        usualSlowness = factor;
    }

    /** Makes background work on a file wait as long as {@code factor} syncs before it runs. */
    void setWorkSlowness(double factor) {
        workSlowness = factor;
    }

    /** Multiplies the duration of syncs by {@code factor}, and reschedules those in progress. */
    void slow(double factor) {
        if (slowdown != factor) {
            slowdown = factor;
            pendingSyncs.forEach(Sync::schedule);
        }
    }

    /** Sets whether syncs are kept from completing, including those in progress. */
    void hang(boolean hung) {
        if (isHung != hung) {
            isHung = hung;
            pendingSyncs.forEach(Sync::schedule);
        }
    }

    /** Sets whether the disk is full. */
    void fill(boolean full) {
        isFull = full;
    }

    /** Gives the disk a fixed size, of which the files of other programs take a part. */
    void resize(long bytes, long otherBytes) {
        totalBytes = bytes;
        capacityBytes = bytes - otherBytes;
    }

    private long freeBytes() {
        if (totalBytes == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        long usedBytes =
                visible.values().stream().mapToLong(SimulatedFileContents::size).sum();
        return Math.max(0, capacityBytes - usedBytes);
    }

    /** Sets whether syncs fail. */
    void fail(boolean failing) {
        isFailing = failing;
    }

    /** Flips a durable bit at the position {@code where}, a fraction of all bytes on the disk. */
    void corrupt(double where) {
        long total =
                durable.values().stream().mapToLong(SimulatedFileContents::size).sum();
        double target = where * total;
        for (var entry : durable.entrySet()) {
            long size = entry.getValue().size();
            if (target < size) {
                entry.getValue().corrupt(target / size, random.nextInt(Byte.SIZE));
                observer.accept("a bit of " + entry.getKey() + " flips");
                return;
            }
            target -= size;
        }
    }

    /** Returns how often a file has been created, renamed or deleted. */
    long nameChanges() {
        return namesSettled + unsynced.size();
    }

    /** Returns whether a sync is in progress. */
    boolean isSyncing() {
        return !pendingSyncs.isEmpty();
    }

    /** Returns whether a file or the folder has changes that a power loss may undo. */
    boolean hasUnsyncedChanges() {
        for (var file : visible.values()) {
            if (file.hasUnsyncedChanges()) {
                return true;
            }
        }
        return hasSyncFailed || !unsynced.isEmpty();
    }

    /**
     * Simulates the end of the process on a machine that keeps running. Each sync in progress may take effect. Other
     * changes stay visible and unsynced, because a host normally syncs nothing in a folder that it opens.
     *
     * <p>As on Linux, data whose sync has failed stays visible too, and is at risk until the node starts again. A
     * failed sync of the folder aborts the journal, so the file system is mounted again and loses its cache.
     */
    void killProcess() {
        for (var sync : pendingSyncs) {
            sync.due.cancel();
            if (!isHung && random.nextBoolean()) {
                sync.effect.run();
            }
        }
        pendingSyncs.clear();
        if (hasFolderSyncFailed) {
            crash();
        }
    }

    /** Simulates a power loss. */
    void crash() {
        hasSyncFailed = false;
        hasFolderSyncFailed = false;
        var fate = SimulatedFileContents.Fate.draw(random.about(LOSSES));
        int kept = switch (fate) {
            case KEEP -> unsynced.size();
            case DROP -> 0;
            case RANDOM -> random.nextInt(unsynced.size() + 1);
        };
        unsynced.subList(0, kept).forEach(change -> change.applyTo(durable));
        namesSettled += unsynced.size();
        unsynced.clear();
        visible = new TreeMap<>(durable);
        pendingSyncs.forEach(sync -> sync.due.cancel());
        pendingSyncs.clear();
        durable.values().forEach(file -> file.crash(fate, random));
    }

    /** Deletes every file. The node must be down. */
    void wipe() {
        visible.clear();
        durable.clear();
    }

    /** The view of the disk for one incarnation of the node. */
    private final class Mount implements Storage {
        private final Incarnation incarnation;

        Mount(Incarnation incarnation) {
            this.incarnation = incarnation;
        }

        @Override
        public List<String> list() {
            return List.copyOf(visible.keySet());
        }

        @Override
        public StorageFile open(String name) {
            var known = visible.get(Storage.checkName(name));
            return new SimulatedStorageFile(
                    SimulatedDisk.this, incarnation, name, known != null ? known : create(name));
        }

        @Override
        public void rename(String from, String to) {
            existing(from);
            Storage.checkName(to);
            change(names -> {
                var moved = names.remove(from);
                if (moved != null) {
                    names.put(to, moved);
                }
            });
        }

        @Override
        public void delete(String name) {
            existing(name);
            change(names -> names.remove(name));
        }

        @Override
        public long freeBytes() {
            return SimulatedDisk.this.freeBytes();
        }

        @Override
        public long totalBytes() {
            return totalBytes;
        }

        @Override
        public Promise<Synced> sync() {
            LongConsumer done = mark -> settleNames(mark, () -> true);
            LongConsumer failed = mark -> {
                hasFolderSyncFailed = true;
                settleNames(mark, random::nextBoolean);
            };
            return SimulatedDisk.this.sync("the folder", namesSettled + unsynced.size(), done, failed, incarnation);
        }
    }

    private SimulatedFileContents create(String name) {
        checkRoom(name, 0);
        var made = new SimulatedFileContents();
        change(names -> names.put(name, made));
        return made;
    }

    private void existing(String name) {
        if (!visible.containsKey(name)) {
            throw new IllegalArgumentException(
                    node + " has no file \"" + name + "\"; its files are " + visible.keySet());
        }
    }

    private void change(NameChange change) {
        change.applyTo(visible);
        unsynced.add(change);
    }

    /** Writes to a file. If the disk is full and the file would grow, writes a random prefix and throws. */
    void write(String name, SimulatedFileContents file, long position, byte[] bytes) {
        if (isFull && position + bytes.length > file.size()) {
            int fits = random.nextInt(bytes.length + 1);
            file.write(position, Arrays.copyOf(bytes, fits));
            checkRoom(name, position + fits);
        }
        long growth = position + bytes.length - file.size();
        if (growth > 0 && growth > freeBytes()) {
            int fits = (int) (bytes.length - growth + freeBytes());
            file.write(position, Arrays.copyOf(bytes, fits));
            throw full(name, position + fits);
        }
        file.write(position, bytes);
    }

    private void checkRoom(String name, long offset) {
        timeline.audit().used(Resource.DISK);
        if (isFull) {
            throw full(name, offset);
        }
    }

    private StorageException full(String name, long offset) {
        return new StorageException(Kind.FULL, "the disk of " + node + " is full: file " + name + ", offset " + offset);
    }

    Promise<Storage.Synced> sync(String name, SimulatedFileContents file, Incarnation incarnation) {
        return sync(name, file.mark(), file::settle, mark -> file.fail(mark, random), incarnation);
    }

    /**
     * Runs background work on a file atomically after the delay of at least one sync, and then syncs the file. A crash before
     * that sync may keep, drop or tear each write.
     */
    <T> Promise<T> work(String name, SimulatedFileContents file, Supplier<Outcome<T>> work, Incarnation incarnation) {
        var promise = new Promise<T>();
        begin(
                Math.max(usualSlowness, workSlowness),
                () -> {},
                () -> incarnation.run(() -> {
                    var done = work.get();
                    observer.accept("worked on: " + name);
                    sync(name, file, incarnation).whenDone(synced -> promise.complete(synced.flatMap(durable -> done)));
                }));
        return promise;
    }

    private Promise<Storage.Synced> sync(
            String what, long mark, LongConsumer done, LongConsumer failed, Incarnation incarnation) {
        var promise = new Promise<Storage.Synced>();
        Runnable effect = () -> {
            hasSyncFailed |= isFailing;
            (isFailing ? failed : done).accept(mark);
            observer.accept((isFailing ? "sync failed: " : "synced: ") + what);
        };
        begin(usualSlowness, effect, () -> {
            boolean fails = isFailing;
            incarnation.run(() -> promise.complete(fails ? failure(what) : new Outcome.Ok<>(new Storage.Synced())));
        });
        return promise;
    }

    private void begin(double slowness, Runnable effect, Runnable end) {
        timeline.audit().used(Resource.DISK);
        var sync = new Sync(slowness, effect, end);
        pendingSyncs.add(sync);
        sample(false);
        sync.schedule();
    }

    private void sample(boolean hasProgressed) {
        watch.ifPresent(syncs -> syncs.sample(!pendingSyncs.isEmpty(), hasProgressed));
    }

    /** A sync in progress, which has an effect on the disk and then reports its end to the node. */
    private final class Sync {
        private final double slowness;
        private final Runnable effect;
        private final Runnable end;
        private Timeline.Handle due = timeline.at(0, () -> {});

        Sync(double slowness, Runnable effect, Runnable end) {
            this.slowness = slowness;
            this.effect = effect;
            this.end = end;
        }

        void schedule() {
            due.cancel();
            if (isHung) {
                return;
            }
            due = timeline.after(
                    (long) (SYNC.sampleNanos(random.about(DURATIONS)) * Math.max(slowness, slowdown)), () -> {
                        pendingSyncs.remove(this);
                        sample(true);
                        effect.run();
                        end.run();
                    });
        }
    }

    private Outcome<Storage.Synced> failure(String what) {
        return new Outcome.Unknown<>(new RpcError(
                ErrorCode.CRASH,
                "the disk of " + node + " failed to sync " + what + ": data written since the last sync may be lost"));
    }

    private void settleNames(long mark, BooleanSupplier isKept) {
        while (namesSettled < mark) {
            var change = unsynced.removeFirst();
            if (isKept.getAsBoolean()) {
                change.applyTo(durable);
            }
            namesSettled++;
        }
    }
}
