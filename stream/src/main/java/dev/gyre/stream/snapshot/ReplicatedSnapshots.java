package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Internal;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.Storage;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.RoleName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * A snapshot store that the nodes of a job replicate in a Raft group of their own, so that a cluster needs no external
 * storage. It is the default for a {@code ClusterJob}, and applications only use its {@link Settings}. Every node,
 * voter or learner, holds all objects in memory as well as in its Raft log.
 *
 * <p>A small object is stored by one log entry. A larger one is uploaded in chunks, and becomes visible when the entry
 * that seals it is applied. An object that would exceed the {@linkplain Settings#maxBytes() size limit} is rejected
 * with {@link ErrorCode#TEMPORARILY_UNAVAILABLE} before its chunks are sent. Reads are linearizable, and are served
 * from the local replica. See {@code docs/design/coordinator.md} for the design.
 *
 * <p>An upload that fails, or whose outcome is unknown, is removed by a later entry. If the uploading node has crashed,
 * the leader proposes that entry.
 *
 * <p>All methods must be called on the node's thread.
 */
public final class ReplicatedSnapshots implements SnapshotStore {
    private static final Logger log = SafeLogger.of(ReplicatedSnapshots.class);

    private static final String GROUP = "snapshots";

    /** The leader aborts an upload that makes no progress for this many timeouts. A live upload progresses in one. */
    private static final int STALL_TIMEOUTS = 2;

    /**
     * While this many uploads await removal, all objects are uploaded in chunks. Those reserve space first, which
     * bounds the number of further uploads that can be abandoned.
     */
    private static final int ABANDONED_MAX = 100;

    private final Settings settings;
    private final Host host;
    private final ObjectStoreStateMachine table = new ObjectStoreStateMachine();
    private final TreeMap<Long, Promise<Long>> proposed = new TreeMap<>();
    /** The names of failed uploads that may still be in the store, by upload id. */
    private final TreeMap<Long, String> abandoned = new TreeMap<>();
    /** The number of chunks that each open upload had at the last sweep. */
    private TreeMap<Long, Integer> progress = new TreeMap<>();

    private long lastTicket;
    private boolean isLeader;

    /**
     * The limits of a replicated snapshot store. Start from {@link #defaults}, and pass the result to
     * {@code JobSettings}.
     *
     * @param maxBytes the maximum total size of all objects, from 1 to {@link #BYTES_MAX}. Each object is charged an
     *     extra 256 bytes, plus 64 for each chunk. Allow two to three times the size of the job's state. The Raft log
     *     needs up to a quarter of this limit in addition.
     * @param chunkBytes the size of the chunk in one log entry, from 1 to {@link #CHUNK_BYTES_MAX}
     * @param window the number of chunks of one upload that may be uncommitted at a time, at least 1
     * @param patience the timeout for committing an entry or confirming a read; must be positive
     */
    public record Settings(long maxBytes, int chunkBytes, int window, Duration patience) {
        /** The largest allowed {@code maxBytes}, 1 GiB, because every node holds all objects in memory. */
        public static final long BYTES_MAX = 1L << 30;

        /** The largest allowed {@code chunkBytes}, 256 KiB, so that a chunk cannot delay heartbeats for long. */
        public static final int CHUNK_BYTES_MAX = 256 << 10;

        /** Room for two snapshots of 256 MiB: the last one and the next. */
        private static final long DEFAULT_MAX_BYTES = 512L << 20;

        private static final int DEFAULT_CHUNK_BYTES = 128 << 10;

        /** Keeps 1 MiB of each upload in flight, which hides the latency of the disk. */
        private static final int DEFAULT_WINDOW = 8;

        private static final Duration DEFAULT_PATIENCE = Duration.ofSeconds(5);

        /**
         * Validates the settings.
         *
         * @throws IllegalArgumentException if a value is out of range
         */
        public Settings {
            boolean isValid = maxBytes > 0
                    && maxBytes <= BYTES_MAX
                    && chunkBytes > 0
                    && chunkBytes <= CHUNK_BYTES_MAX
                    && window > 0
                    && patience.isPositive();
            if (!isValid) {
                throw new IllegalArgumentException(
                        "invalid settings for replicated snapshots: maxBytes must be from 1 to " + BYTES_MAX
                                + ", chunkBytes from 1 to " + CHUNK_BYTES_MAX
                                + ", and window and patience positive, but they were " + maxBytes + ", " + chunkBytes
                                + ", " + window + " and " + patience);
            }
        }

        /**
         * Returns the defaults: a limit of 512 MiB, chunks of 128 KiB, 8 chunks in flight, and a timeout of 5 seconds.
         */
        public static Settings defaults() {
            return new Settings(DEFAULT_MAX_BYTES, DEFAULT_CHUNK_BYTES, DEFAULT_WINDOW, DEFAULT_PATIENCE);
        }

        /**
         * Returns a copy of these settings with another size limit.
         *
         * @throws IllegalArgumentException if {@code bytes} is not between 1 and {@link #BYTES_MAX}
         */
        public Settings maxBytes(long bytes) {
            return new Settings(bytes, chunkBytes, window, patience);
        }
    }

    private ReplicatedSnapshots(Settings settings, Host host) {
        this.settings = settings;
        this.host = host;
    }

    /**
     * Returns a factory that embeds a replica of the store in each node, as the Raft group {@code snapshots}. All nodes
     * should use the same settings, but may differ while a change is rolled out.
     *
     * @hidden
     */
    @Internal
    public static SnapshotStores stores(Settings settings) {
        return stores(settings, GROUP);
    }

    /**
     * Returns a factory like {@link #stores(Settings)}, for a Raft group with another name.
     *
     * @hidden
     */
    @Internal
    public static SnapshotStores stores(Settings settings, String group) {
        return new SnapshotStores() {
            @Override
            public SnapshotStore open(Home home) {
                return home.node()
                        .<NoSnapshotMessage, Runnable, Host>embed(
                                NoSnapshotMessage.class, node -> new Host(node, home, settings, group))
                        .store;
            }

            @Override
            public Optional<SnapshotStore> openEarlier(Home home) {
                return home.groups().storedNames().contains(group) ? Optional.of(open(home)) : Optional.empty();
            }
        };
    }

    /** A placeholder message type. The replicas communicate through Raft only. */
    @Requires(Role.MEMBER)
    private record NoSnapshotMessage() {}

    /** The embedded service that hosts the Raft group and passes its events to the store. */
    private static final class Host implements Service<NoSnapshotMessage, Runnable> {
        private final NodeContext<NoSnapshotMessage, Runnable> node;
        private final RaftService<SnapshotStoreLogEntry> raft;
        private final RaftGroups<?> groups;
        private final String group;
        private final ReplicatedSnapshots store;

        Host(NodeContext<NoSnapshotMessage, Runnable> node, SnapshotStores.Home home, Settings settings, String group) {
            this.group = group;
            this.node = node;
            this.groups = home.groups();
            this.store = new ReplicatedSnapshots(settings, this);
            this.raft = home.groups()
                    .in(node)
                    .add(options(home, settings).named(group), event -> () -> store.onRaftEvent(event));
            raft.administerInCohort();
            raft.declareOwnState();
            raft.restoreBy(ObjectStoreRaftSnapshot::read, image -> image.restore(store.table));
            node.timers().every(settings.patience().multipliedBy(STALL_TIMEOUTS), store::sweep);
        }

        @Override
        public void step(Event<NoSnapshotMessage, Runnable> event, Network<NoSnapshotMessage> network) {
            switch (event) {
                case Event.Signal<NoSnapshotMessage, Runnable>(var action) -> action.run();
                case Event.EndOfInput<NoSnapshotMessage, Runnable> end -> {}
                case Event.Received<NoSnapshotMessage, Runnable> message -> {}
            }
        }
    }

    private static RaftOptions<SnapshotStoreLogEntry> options(SnapshotStores.Home home, Settings settings) {
        var defaults = RaftSettings.defaults();
        // The log keeps deleted objects in memory. After a large Raft snapshot it grows to four times this size.
        var compaction = new Compaction(
                Math.max(1, settings.maxBytes() / 16),
                settings.maxBytes() / 32,
                defaults.compaction().chunkBytes());
        var proposing = RaftOptions.Proposing.defaults();
        var options = RaftOptions.of(new SnapshotStoreLogEntryCodec())
                .members(home.members())
                .admitting()
                .settings(new RaftSettings(home.timing(), defaults.limits(), compaction, defaults.leaseDrift()))
                .proposals(new RaftOptions.Proposing(settings.patience(), proposing.waitingMax(), true));
        return home.isDurable() ? options : options.inMemory();
    }

    /** Returns this replica's state machine. */
    ObjectStoreStateMachine table() {
        return table;
    }

    // ---- requests

    /** @hidden */
    @Override
    @Internal
    public Promise<Stored> put(String name, List<ByteBuffer> content) {
        Storage.checkName(name);
        var put = new OngoingRaftLogUpload(this::propose, settings, name, content, number -> abandon(number, name));
        boolean isSingleEntry = put.fitsAnEntry() && abandoned.size() < ABANDONED_MAX;
        return host.node.guarded(
                isSingleEntry
                        ? put.run(new OngoingRaftLogUpload.SingleEntry(randomUploadId(), table.fence()))
                        : put.run());
    }

    /** Returns a random id for a single-entry upload. It is negative, so it cannot collide with a log index. */
    private long randomUploadId() {
        return host.node.random().nextLong() | Long.MIN_VALUE;
    }

    /** @hidden */
    @Override
    @Internal
    public Promise<byte[]> read(String name, long offset, int length) {
        StoreOutcomeFactory.checkPart(offset, length);
        return reading(() -> table.read(name, offset, length));
    }

    /** @hidden */
    @Override
    @Internal
    public Promise<Deleted> delete(String name) {
        return host.node.guarded(propose(ticket -> new SnapshotStoreLogEntry.Delete(ticket, name))
                .map(applied -> new Deleted(name)));
    }

    /** @hidden */
    @Override
    @Internal
    public Promise<List<String>> list() {
        return reading(() -> new Outcome.Ok<>(table.names()));
    }

    /**
     * Returns true, because the Raft group belongs to the nodes of one job.
     *
     * @hidden
     */
    @Override
    @Internal
    public boolean isOfOneJob() {
        return true;
    }

    /**
     * Deletes this replica with all its objects, because the job has moved its snapshots elsewhere.
     *
     * @hidden
     */
    @Internal
    public void dissolve() {
        isLeader = false;
        abandoned.clear();
        host.groups
                .delete(host.group)
                .whenDone(deleted -> log.debug("deletion of the group {}: {}", host.group, deleted));
    }

    private <T> Promise<T> reading(Supplier<Outcome<T>> answer) {
        var confirmed = host.raft.read();
        return confirmed.then(outcome -> Promise.of(served(outcome, answer)));
    }

    private static <T> Outcome<T> served(Outcome<Long> confirmed, Supplier<Outcome<T>> answer) {
        return switch (confirmed) {
            case Outcome.Ok<Long> ok -> answer.get();
            case Outcome.Failed<Long>(var error) ->
                StoreOutcomeFactory.failed(ErrorCode.TEMPORARILY_UNAVAILABLE, error.text());
            case Outcome.Unknown<Long>(var error) -> new Outcome.Unknown<>(error);
        };
    }

    private Promise<Long> propose(LongFunction<SnapshotStoreLogEntry> entry) {
        var promise = new Promise<Long>();
        proposed.put(++lastTicket, promise);
        host.raft.propose(entry.apply(lastTicket));
        return promise;
    }

    // ---- events of the Raft group

    private void onRaftEvent(RaftEvent<SnapshotStoreLogEntry> event) {
        switch (event) {
            case RaftEvent.Committed<SnapshotStoreLogEntry>(var index, var term, var entry, var here) -> {
                var outcome = table.apply(index, entry);
                if (here) {
                    done(entry, outcome);
                }
            }
            case RaftEvent.ProposalFailed<SnapshotStoreLogEntry>(var entry, var reason) ->
                done(entry, StoreOutcomeFactory.failed(ErrorCode.TEMPORARILY_UNAVAILABLE, reason));
            case RaftEvent.ProposalUnknown<SnapshotStoreLogEntry>(var entry, var reason) ->
                done(entry, new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, reason)));
            case RaftEvent.LeaderChanged<SnapshotStoreLogEntry>(var role, var term, var leader) ->
                isLeader = role == RoleName.LEADER;
            case RaftEvent.SnapshotRequested<SnapshotStoreLogEntry>(var index) ->
                host.raft.snapshot(index, ObjectStoreRaftSnapshot.of(table));
            case RaftEvent.RestoreSnapshot<SnapshotStoreLogEntry> never ->
                throw new InvariantViolation(
                        "the snapshot store restores through a streaming reader, not from an event");
            case RaftEvent.MembershipChanged<SnapshotStoreLogEntry> changed -> {}
        }
    }

    private void done(SnapshotStoreLogEntry entry, Outcome<Long> outcome) {
        var promise = proposed.remove(entry.ticket());
        if (promise == null) {
            throw new InvariantViolation("no promise is waiting for " + entry);
        }
        promise.complete(outcome);
    }

    // ---- abandoned uploads

    private void abandon(long put, String name) {
        abandoned.put(put, name);
        drop(put, name);
    }

    private void drop(long put, String name) {
        propose(ticket -> new SnapshotStoreLogEntry.Drop(ticket, put, name)).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                abandoned.remove(put);
            }
        });
    }

    /** Retries the removal of this node's failed uploads and, on the leader, aborts uploads that have stalled. */
    private void sweep() {
        abandoned.forEach(this::drop);
        var now = new TreeMap<Long, Integer>();
        for (var object : table.open()) {
            now.put(object.put(), object.present());
            boolean isStalled = Integer.valueOf(object.present()).equals(progress.get(object.put()));
            if (isLeader && isStalled && !abandoned.containsKey(object.put())) {
                log.info(
                        "{}: aborting the stalled upload of {} after {} of {} bytes",
                        host.node.nodeId(),
                        object.name(),
                        Math.min(object.size(), (long) object.present() * object.chunkBytes()),
                        object.size());
                // The seal may already be in the log. If this proposal fails, the next sweep repeats it.
                propose(ticket -> SnapshotStoreLogEntry.Drop.unlessSealed(ticket, object.put()))
                        .whenDone(outcome -> log.debug("abort of the upload of {}: {}", object.name(), outcome));
            }
        }
        progress = now;
    }
}
