package dev.gyre.stream.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.stream.snapshot.ReplicatedSnapshots.Settings;
import dev.gyre.stream.snapshot.StoreHost.Call;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One simulation of the replicated store under all faults, in which every node writes, reads, lists and deletes
 * objects. It checks that an acknowledged object stays intact until it is deleted, that a rejected or deleted one is
 * absent, and that no replica exceeds the size limit. In the end, all replicas must agree and have no leftovers.
 */
final class StoreRun {
    /**
     * A low limit and small chunks, so that the store fills up, uploads take many entries, and the log is compacted
     * often.
     */
    private static final Settings SETTINGS = new Settings(60_000, 700, 3, Duration.ofMillis(1200));

    private static final Duration CHAOS = Duration.ofSeconds(10);
    private static final Duration SETTLE = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    /** The state of an object, as far as clients know. */
    private enum Fate {
        ASKED,
        THERE,
        REFUSED,
        PERHAPS
    }

    private record Names(List<String> all) {}

    private static final class Known {
        private final int size;
        private Fate fate = Fate.ASKED;
        private boolean isDeletionAsked;
        private boolean isDeleted;
        /** The node that reported an unknown outcome, and so treats the object as not stored. */
        private @Nullable StoreHost abandonedBy;

        Known(int size) {
            this.size = size;
        }

        boolean isKept() {
            return fate == Fate.THERE && !isDeletionAsked;
        }

        boolean isGone() {
            return fate == Fate.REFUSED || isDeleted;
        }
    }

    private final long seed;
    private final TreeMap<String, StoreHost> hosts = new TreeMap<>();
    private final TreeMap<String, Known> objects = new TreeMap<>();
    private final TreeMap<String, Long> counts = new TreeMap<>();

    StoreRun(long seed) {
        this.seed = seed;
    }

    Map<String, Long> counts() {
        return counts;
    }

    /** Runs one seed, and throws if it fails. */
    static void check(long seed) {
        new StoreRun(seed).run();
    }

    /** Runs the simulation. Call this only once. */
    void run() {
        Simulation.<Call, Runnable>of(Call.class, node -> {
                    var host = new StoreHost(node, SETTINGS);
                    hosts.put(node.nodeId(), host);
                    count("lives");
                    return host;
                })
                .nodes(3 + (int) (seed % 3))
                .latency(Latency.exponential(Duration.ofMillis(1 + seed % 7)))
                .nemesis("all")
                .chaos(CHAOS)
                .settle(SETTLE)
                .run(seed, this::play);
    }

    private void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    private void play(SimulationRun<Call> run) {
        var client = run.client();
        run.every(Duration.ofMillis(25), () -> {
            hosts.values().forEach(host -> checkBound(host.table()));
            act(run, client);
        });
        run.whenSettled(() -> {
            checkAgreement();
            objects.forEach((name, known) -> {
                if (known.isKept()) {
                    run.nodeIds().forEach(node -> get(client, node, name));
                }
            });
            run.after(Duration.ofMillis(1500), () -> objects.keySet().forEach(name -> delete(client, "n1", name)));
        });
        run.check(() -> hosts.forEach((node, host) -> {
            assertThat(host.table().names())
                    .as("objects at %s in the end", node)
                    .isEmpty();
            assertThat(host.table().counted())
                    .as("bytes at %s in the end", node)
                    .isZero();
        }));
    }

    private void act(SimulationRun<Call> run, SimulatedClient<Call> client) {
        var random = run.random();
        int what = random.nextInt(100);
        if (what < 40) {
            int sizeMax = List.of(1, 700, 2_000, 6_000, 25_000).get(random.nextInt(5));
            put(client, run.anyNode(), random.nextInt(sizeMax));
        } else if (what < 45) {
            list(client, run.anyNode());
        } else if (!objects.isEmpty()) {
            var all = List.copyOf(objects.keySet());
            // Prefer recent objects, because older ones get deleted.
            var name = all.get(Math.max(0, all.size() - 1 - random.nextInt(30)));
            if (what < 75) {
                get(client, run.anyNode(), name);
            } else if (what < 85) {
                part(client, run.anyNode(), name, random.nextInt(6_000), random.nextInt(3_000));
            } else {
                delete(client, run.anyNode(), name);
            }
        }
    }

    // ---- requests

    private <T> Promise<T> ask(
            SimulatedClient<Call> client, String node, Class<T> type, Function<SnapshotStore, Promise<T>> request) {
        return client.call(node, new Call.Ask(store -> request.apply(store).map(value -> (Object) value)), PATIENCE)
                .map(answer -> type.cast(((Call.Done) answer).value()));
    }

    private Known known(String name) {
        return Objects.requireNonNull(objects.get(name), name);
    }

    private static byte[] bytes(String name, int size) {
        var bytes = new byte[size];
        new Random(name.hashCode()).nextBytes(bytes); // the hash of a string is specified
        return bytes;
    }

    private void put(SimulatedClient<Call> client, String node, int size) {
        var name = "object-%05d".formatted(objects.size());
        var known = new Known(size);
        objects.put(name, known);
        var content = ByteBuffer.wrap(bytes(name, size));
        var slices = List.of(content.slice(0, size / 3), content.slice(size / 3, size - size / 3));
        // The store's own doubts, as opposed to the timeout of a client that gets no reply.
        var doubts = new ArrayList<Problem>();
        Function<SnapshotStore, Promise<SnapshotStore.Stored>> put =
                store -> store.put(name, slices).then(outcome -> {
                    if (outcome instanceof Outcome.Unknown<?>(var error)) {
                        doubts.add(error.problem());
                        count("put unknown to the store");
                    }
                    return Promise.of(outcome);
                });
        ask(client, node, SnapshotStore.Stored.class, put).whenDone(outcome -> {
            known.fate = switch (outcome) {
                case Outcome.Ok<SnapshotStore.Stored>(var stored) -> {
                    assertThat(stored).isEqualTo(new SnapshotStore.Stored(name, size));
                    yield Fate.THERE;
                }
                case Outcome.Failed<SnapshotStore.Stored>(var error) -> {
                    assertThat(error.code()).as(error.text()).isNotEqualTo(SnapshotStore.DAMAGED);
                    yield Fate.REFUSED;
                }
                case Outcome.Unknown<SnapshotStore.Stored>(var error) -> {
                    known.abandonedBy = doubts.contains(error.problem()) ? hosts.get(node) : null;
                    yield Fate.PERHAPS;
                }
            };
            // The other refusals with this error code are Raft's, which does not know the object.
            boolean isFull = outcome instanceof Outcome.Failed<?>(var error)
                    && error.code().equals(ErrorCode.TEMPORARILY_UNAVAILABLE)
                    && error.text().contains(name);
            count("put " + (isFull ? "refused by the bound" : said(outcome)));
        });
    }

    private static String said(Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Ok<?> ok -> "ok";
            case Outcome.Failed<?>(var error) -> "failed: " + error.text().replaceAll("[0-9]+", "#");
            case Outcome.Unknown<?>(var error) -> "unknown: " + error.text().replaceAll("[0-9]+", "#");
        };
    }

    private void get(SimulatedClient<Call> client, String node, String name) {
        part(client, node, name, 0, known(name).size);
    }

    private void part(SimulatedClient<Call> client, String node, String name, int offset, int length) {
        reads(
                client,
                node,
                name,
                store -> store.read(name, offset, length),
                bytes -> offset + length > bytes.length ? null : Arrays.copyOfRange(bytes, offset, offset + length));
    }

    /**
     * Issues a read. {@code expected} maps an object's bytes to the expected result, or to null if they are too short.
     */
    private void reads(
            SimulatedClient<Call> client,
            String node,
            String name,
            Function<SnapshotStore, Promise<byte[]>> request,
            Function<byte[], byte @Nullable []> expected) {
        var known = known(name);
        boolean wasKept = known.isKept();
        boolean wasGone = known.isGone();
        ask(client, node, byte[].class, request).whenDone(outcome -> {
            switch (outcome) {
                case Outcome.Ok<byte[]>(var bytes) -> {
                    assertThat(wasGone)
                            .as("%s was gone, and is read at %s", name, node)
                            .isFalse();
                    assertThat(bytes).as("%s at %s", name, node).isEqualTo(expected.apply(bytes(name, known.size)));
                    count("read");
                }
                case Outcome.Failed<byte[]>(var error) -> failedRead(node, name, error, wasKept && known.isKept());
                case Outcome.Unknown<byte[]> unknown -> count("read unknown");
            }
        });
    }

    private void failedRead(String node, String name, RpcError error, boolean mustBeThere) {
        assertThat(error.code()).as(error.text()).isNotEqualTo(SnapshotStore.DAMAGED);
        if (error.code().equals(ErrorCode.KEY_DOES_NOT_EXIST)) {
            assertThat(mustBeThere).as("%s is lost at %s", name, node).isFalse();
            count("read nothing");
        } else {
            count("read failed " + error.code());
        }
    }

    private void list(SimulatedClient<Call> client, String node) {
        var kept = objects.entrySet().stream()
                .filter(each -> each.getValue().isKept())
                .map(Map.Entry::getKey)
                .toList();
        var gone = objects.entrySet().stream()
                .filter(each -> each.getValue().isGone())
                .map(Map.Entry::getKey)
                .toList();
        ask(client, node, Names.class, store -> store.list().map(Names::new)).whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<Names>(Names(var names))) {
                var still = kept.stream().filter(name -> known(name).isKept()).toList();
                assertThat(names.containsAll(still))
                        .as("%s has %s", names, still)
                        .isTrue();
                assertThat(gone.stream().anyMatch(names::contains))
                        .as("%s has any of %s", names, gone)
                        .isFalse();
                count("listed");
            }
        });
    }

    private void delete(SimulatedClient<Call> client, String node, String name) {
        var known = known(name);
        boolean wasAnswered = known.fate != Fate.ASKED;
        known.isDeletionAsked = true;
        ask(client, node, SnapshotStore.Deleted.class, store -> store.delete(name))
                .whenDone(outcome -> {
                    if (outcome instanceof Outcome.Ok<?> && wasAnswered && known.fate != Fate.PERHAPS) {
                        known.isDeleted = true; // an upload in progress, or of unknown outcome, may still appear
                    }
                    count("delete " + said(outcome));
                });
    }

    // ---- invariants

    private static void checkBound(ObjectStoreStateMachine table) {
        long sum = table.sealed().stream()
                        .mapToLong(ChunkedSnapshotObject::counted)
                        .sum()
                + table.open().stream()
                        .mapToLong(ChunkedSnapshotObject::counted)
                        .sum();
        assertThat(table.counted()).isEqualTo(sum).isLessThanOrEqualTo(SETTINGS.maxBytes());
    }

    /** Checks that all replicas agree and have no open uploads, once requests have stopped. */
    private void checkAgreement() {
        var first = Images.encode(hosts.firstEntry().getValue().table());
        hosts.forEach((node, host) -> {
            assertThat(host.table().open()).as("left behind at %s", node).isEmpty();
            assertThat(Images.encode(host.table())).as("what %s has", node).isEqualTo(first);
        });
        hosts.values().forEach(host -> checkBound(host.table()));
        var there = hosts.firstEntry().getValue().table().names();
        objects.forEach((name, known) -> {
            if (known.abandonedBy != null && hosts.containsValue(known.abandonedBy)) {
                assertThat(there).as("what was taken for not stored").doesNotContain(name);
                count("abandoned");
            }
        });
    }
}
