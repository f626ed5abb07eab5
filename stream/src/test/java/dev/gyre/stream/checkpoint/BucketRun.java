package dev.gyre.stream.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.Job;
import dev.gyre.stream.StateStorage;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Simulations of a job whose bucket loses, repeats and delays requests, while its nodes suffer all usual faults. The
 * output must be exact, and {@link BucketWorld} checks the pointer at every step.
 */
public final class BucketRun {
    private static final String PREFIX = "a";
    private static final int CHAOS_SECONDS = 12;
    private static final Duration CHAOS = Duration.ofSeconds(CHAOS_SECONDS);

    /** Longer than the timeout of a snapshot and the longest backoff together. Runs end earlier if all is committed. */
    private static final Duration SETTLE = Duration.ofSeconds(90);

    private final SplittableRandom random;
    private final BucketWorld world;

    private BucketRun(long seed) {
        random = new SplittableRandom(seed);
        world = new BucketWorld(seed);
    }

    /** A second cluster takes over while the first is running. Both lose their disks, and a third finishes the job. */
    static void takeovers(long seed) {
        takeovers(new BucketRun(seed), seed);
    }

    /** Runs {@link #takeovers(long)} with pauses in the input, so that workers repeat their parts and keep their files. */
    public static void takeoversWithPauses(long seed, StateStorage storage) {
        var run = new BucketRun(seed);
        run.world.isQuiet = true;
        run.world.storage = storage;
        takeovers(run, seed);
    }

    private static void takeovers(BucketRun run, long seed) {
        run.world.watch(PREFIX);
        run.troubled(true);
        run.world.buckets.failAtRate(0);
        run.world.buckets.refuse(request -> false);
        long adopted = run.world.pointer(PREFIX).map(Pointer::snapshotId).orElse(0L);
        BucketCluster.run(run.world.jobIn(PREFIX), seed, List.of(), Duration.ofSeconds(1), SETTLE, run::finishing);
        run.world.assertExact();
        assertThat(run.world.parts(PREFIX))
                .as("objects of earlier clusters")
                .noneMatch(name -> Long.parseLong(name.split("-", 3)[1]) <= adopted);
    }

    private void troubled(boolean isTakenOver) {
        var length = Duration.ofMillis(random.nextLong(500, CHAOS.toMillis()));
        BucketCluster.run(world.jobIn(PREFIX), random.nextLong(), List.of("all"), length, Duration.ZERO, cluster -> {
            disturb(cluster, length);
            if (isTakenOver) {
                cluster.at(random.nextDouble(length.toMillis() / 1000.0), () -> troubled(false));
            }
        });
    }

    /** Feeds input, makes the bucket unreliable, and restarts nodes, often between the pointer and the log. */
    private void disturb(BucketCluster cluster, Duration length) {
        double seconds = length.toMillis() / 1000.0;
        for (double at = 0; at < seconds; at += world.isQuiet && random.nextInt(4) == 0 ? random.nextDouble(2) : 0.1) {
            cluster.at(at, () -> world.feed(2));
        }
        for (double at = 0; at < seconds; at += random.nextDouble(0.5, 4)) {
            cluster.at(at, () -> {
                world.buckets.failAtRate(List.of(0.0, 0.02, 0.1).get(random.nextInt(3)));
                var refused = List.of("nothing", "nothing", "nothing", "", "-of-1-", "get a/job-count/pointer")
                        .get(random.nextInt(6));
                world.buckets.refuse(request -> {
                    if (request.matches("put .*pointer.json") && random.nextInt(15) == 0) {
                        cluster.at(
                                0.002,
                                () -> cluster.restart(cluster.simulation().anyNode()));
                    }
                    return request.contains(refused);
                });
            });
        }
        for (double at = random.nextDouble(1, 8); at < seconds; at += random.nextDouble(1, 8)) {
            cluster.at(at, () -> cluster.restart(cluster.simulation().anyNode()));
        }
    }

    /** Ends the run once new input has been committed together with all earlier input. */
    private void finishing(BucketCluster cluster) {
        world.feed(2);
        var checks = new int[1];
        for (int second = 1; second < CHAOS.plus(SETTLE).toSeconds(); second++) {
            cluster.at(second, () -> {
                if (world.committed() >= world.fed() && ++checks[0] == 2) {
                    cluster.simulation().finish();
                }
            });
        }
    }

    /** The nodes get other locations at random times, so that several are in use at once. Then all agree on one. */
    static void moves(long seed) {
        var run = new BucketRun(seed);
        var world = run.world;
        // All locations know the provider, which a job without one would look for on the class path.
        var programs = List.<Job>of(world.jobIn("a"), world.jobIn("b"), world.jobIn("c"));
        var first = run.random.nextBoolean() ? world.job() : programs.getFirst();
        BucketCluster.run(first, seed, List.of("all"), CHAOS, SETTLE, cluster -> {
            run.disturb(cluster, CHAOS);
            for (double at = run.random.nextDouble(2, 6); at < CHAOS_SECONDS; at += run.random.nextDouble(2, 6)) {
                var next = programs.get(run.random.nextInt(programs.size()));
                cluster.at(at, run.random.nextBoolean() ? () -> cluster.restartAll(next) : () -> cluster.install(next));
            }
            cluster.at(CHAOS_SECONDS + 0.5, () -> {
                world.buckets.failAtRate(0);
                world.buckets.refuse(request -> false);
                cluster.restartAll(programs.get(run.random.nextInt(programs.size())));
                run.finishing(cluster);
            });
        });
        world.assertExact();
    }
}
