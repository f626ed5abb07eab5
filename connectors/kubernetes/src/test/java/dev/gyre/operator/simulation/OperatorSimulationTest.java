package dev.gyre.operator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.operator.api.JobSpec;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Makes drawn mistakes with a job, corrects its spec, and requires that it runs again with exact output. */
class OperatorSimulationTest {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final long DEADLINE_SECONDS = 90;

    /** The time for which the manual allows a job to look healthy while it commits nothing. */
    private static final Duration BOUND = Pods.SNAPSHOT_INTERVAL.plusSeconds(100);

    /** Ample for replacing five hung pods, each after its grace period. */
    private static final Duration RECOVERY_LIMIT = Duration.ofMinutes(20);

    private static final List<String> IMAGES =
            List.of("v1", "v2", "v3", Images.CRASHING, Images.REFUSED, Images.THROWING, Images.HANGING);
    private static final JobSpec.Snapshots BUCKET = new JobSpec.Snapshots(MemoryStore.BUCKET + "/a", "good");

    @Test
    @Sweep(weight = Sweep.DEEP)
    @EveryCommit
    void jobRunsAgainWithExactOutputAfterAnyMistakes() {
        Seeds.of(1, 10)
                .pinned(48, 266, 351, 373, 843, 869, 907, 1372, 1774, 2468)
                .forEach(OperatorSimulationTest::play);
    }

    private static void play(long seed) {
        var story = new Story(seed);
        Simulation.of(Pods.Signal.class, story.pods::boot)
                .nodes(Pods.MAX)
                .latency(Latency.exponential(Duration.ofMillis(2)))
                .faults(FaultPlan.NONE)
                .chaos(Duration.ofHours(1))
                .settle(Duration.ZERO)
                .run(seed, story::begin);
        assertThat(story.isOver).isTrue();
    }

    /** One run: the job starts, the user makes some mistakes, and then corrects them all. */
    private static final class Story {
        final Pods pods = new Pods();
        boolean isOver;

        private final SplittableRandom random;
        private final boolean rollsBack;
        private String image = "v1";
        private int replicas;
        private boolean suspends;
        private boolean hasHadBucket;
        private JobSpec.@Nullable Snapshots snapshots;
        private int mistakesLeft;
        private long nextMistakeNanos = Long.MAX_VALUE;
        private long correctedNanos = Long.MAX_VALUE;
        private long unhealthyNanos;

        Story(long seed) {
            random = new SplittableRandom(seed);
            rollsBack = random.nextInt(4) > 0;
            replicas = random.nextBoolean() ? 3 : 1 + random.nextInt(4);
            snapshots = random.nextBoolean() ? BUCKET : null;
            mistakesLeft = 1 + random.nextInt(4);
        }

        private JobSpec spec() {
            hasHadBucket |= snapshots != null;
            var rollout = new JobSpec.RolloutPolicy(DEADLINE_SECONDS, rollsBack);
            return new JobSpec(
                    image,
                    List.of(),
                    replicas,
                    suspends,
                    new JobSpec.Storage("1Gi", null),
                    false,
                    snapshots,
                    null,
                    null,
                    rollout,
                    null,
                    null,
                    null,
                    null);
        }

        void begin(SimulationRun<Pods.Signal> run) {
            pods.attach(run);
            var operator = new SimulatedOperator(run, pods, spec());
            run.after(Duration.ZERO, operator::reconcile);
            run.every(TICK, () -> {
                if (!isOver) {
                    tick(run, operator);
                }
            });
        }

        private void tick(SimulationRun<?> run, SimulatedOperator operator) {
            pods.tick();
            long now = run.nowNanos();
            unhealthyNanos = operator.looksHealthy() ? unhealthyNanos : now;
            require(
                    operator,
                    now - Math.max(unhealthyNanos, pods.images.committedNanos()) <= BOUND.toNanos(),
                    "the job looks healthy, but commits nothing");

            if (correctedNanos < now) {
                require(operator, now - correctedNanos < RECOVERY_LIMIT.toNanos(), "the job does not recover");
                finishIfRecovered(run, operator);
            } else if (now >= nextMistakeNanos) {
                if (mistakesLeft-- > 0) {
                    operator.note("MISTAKE: " + makeMistake(operator));
                    nextMistakeNanos = now
                            + Duration.ofSeconds(1 + random.nextInt(random.nextBoolean() ? 20 : 150))
                                    .toNanos();
                } else {
                    correct(operator);
                    correctedNanos = now;
                }
            } else if (nextMistakeNanos == Long.MAX_VALUE) {
                require(operator, now < RECOVERY_LIMIT.toNanos(), "the job does not start");
                nextMistakeNanos = operator.looksHealthy() ? now : nextMistakeNanos;
            }
        }

        private static void require(SimulatedOperator operator, boolean condition, String problem) {
            if (!condition) {
                throw new AssertionError(problem + "\n" + String.join("\n", operator.events));
            }
        }

        private String makeMistake(SimulatedOperator operator) {
            int ordinal = random.nextInt(replicas);
            switch (random.nextInt(16)) {
                case 0, 1, 2, 3, 4 -> image = IMAGES.get(random.nextInt(IMAGES.size()));
                case 5, 6 -> replicas = 1 + random.nextInt(Pods.MAX);
                case 7 -> suspends = !suspends;
                case 8 -> snapshots = new JobSpec.Snapshots(MemoryStore.BUCKET + "-mistyped/a", "good");
                case 9 -> snapshots = new JobSpec.Snapshots(BUCKET.location(), Images.BAD_CREDENTIALS);
                case 10 ->
                    snapshots = random.nextBoolean() ? null : new JobSpec.Snapshots(MemoryStore.BUCKET + "/b", "good");
                case 11 -> {
                    pods.replicas = 0;
                    pods.founding = pods.founding.filter(kept -> random.nextBoolean());
                    IntStream.range(0, Pods.MAX).forEach(pods::delete);
                    return "the StatefulSet is deleted; the ConfigMap is " + pods.founding;
                }
                case 12 -> {
                    pods.room = 1 + random.nextInt(Pods.MAX);
                    pods.delete(ordinal);
                    return "pod " + ordinal + " is evicted, and there is room for " + pods.room;
                }
                case 13 -> {
                    pods.kill(ordinal);
                    return "pod " + ordinal + " is killed";
                }
                case 14 -> {
                    pods.images.hanging.add(image);
                    return image + " begins to hang";
                }
                default -> {
                    pods.images.store.isDown = true;
                    return "the bucket is down";
                }
            }
            operator.apply(spec());
            return image + ", " + replicas + " replicas, suspend " + suspends + ", " + snapshots;
        }

        private void correct(SimulatedOperator operator) {
            image = "corrected";
            suspends = false;
            pods.room = Pods.MAX;
            pods.images.store.isDown = false;
            // A job cannot leave a bucket, so one that may have moved to one keeps it.
            snapshots = hasHadBucket ? BUCKET : null;
            operator.apply(spec());
            operator.note("CORRECTED: " + snapshots);
        }

        private void finishIfRecovered(SimulationRun<?> run, SimulatedOperator operator) {
            if (operator.looksHealthy() && operator.hasSeenTheSpec()) {
                pods.images.endInput();
                if (pods.images.hasAllOutput()) {
                    pods.images.assertExact();
                    assertThat(operator.status.workers()).isEqualTo(replicas);
                    assertThat(pods.volumes).hasSize(replicas);
                    isOver = true;
                    run.finish();
                }
            }
        }
    }
}
