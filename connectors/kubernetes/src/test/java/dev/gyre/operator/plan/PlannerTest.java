package dev.gyre.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.operator.api.JobSpec;
import dev.gyre.operator.plan.Step.AddNode;
import dev.gyre.operator.plan.Step.RemoveNode;
import dev.gyre.operator.plan.Step.ReplacePod;
import dev.gyre.operator.plan.Step.Rescale;
import dev.gyre.operator.plan.Step.RescaleOnto;
import dev.gyre.operator.plan.Step.ScalePods;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PlannerTest {
    private static final JobSpec.Savepoint SAVEPOINT = new JobSpec.Savepoint("before", "s3://bucket");

    private final World world = new World(3);

    private static Step settled(String image, int workers) {
        return new Step.Settled("UpToDate", "The job runs " + image + " on " + workers + " workers");
    }

    private static Step awaiting(String reason, String nodes) {
        return new Step.Wait(reason, "Waiting for " + nodes + " to become ready");
    }

    @Test
    void growsByPodsThenMembersThenOneRescale() {
        world.replicas = 5;
        assertThat(world.run())
                .containsExactly(new ScalePods(3, 5), new AddNode(3), new AddNode(4), new Rescale(5), settled("v1", 5));
    }

    @Test
    void shrinksByOneRescaleThenMembersFromTheHighestThenPods() {
        var large = new World(11);
        large.replicas = 9;
        assertThat(large.run())
                .containsExactly(
                        new RescaleOnto(List.of("n0", "n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8")),
                        new RemoveNode("n10"),
                        new RemoveNode("n9"),
                        new ScalePods(11, 9),
                        settled("v1", 9));
    }

    @Test
    void shrinksOntoTheReadyPodsWhileOneThatStaysIsDown() {
        world.pods.put(1, new World.Pod("v1", World.Life.PENDING));
        world.replicas = 2;
        assertThat(world.run())
                .containsExactly(
                        new RescaleOnto(List.of("n0")),
                        new RemoveNode("n2"),
                        new ScalePods(3, 2),
                        new Rescale(2),
                        settled("v1", 2));
    }

    @Test
    void givesNoWorkToNodesThatWaitForTheSwitchToTheirProgram() {
        world.otherProgram.add("n1");
        assertThat(world.reconcile()).hasFieldOrPropertyWithValue("reason", "Upgrading");
        world.replicas = 2;
        assertThat(world.reconcile()).isEqualTo(new RescaleOnto(List.of("n0")));
    }

    @Test
    void removesAMemberWhosePodIsGone() {
        world.members.add("n3");
        assertThat(world.run()).containsExactly(new RemoveNode("n3"), settled("v1", 3));
    }

    @Test
    void removesNoPodWithoutALeader() {
        world.hasLeader = false;
        world.replicas = 1;
        world.image = "v2";
        assertThat(world.run()).containsExactly(new Step.Wait("NoLeader", "Waiting for the nodes to elect a leader"));
    }

    @Test
    void replacesAllPodsOfAJobThatHasBeenDownForLong() {
        world.hasLeader = false;
        world.unreadyFor = Planner.OUTAGE;
        world.image = "v2";
        assertThat(world.run()).startsWith(new ReplacePod("job-0"), new ReplacePod("job-1"), new ReplacePod("job-2"));
    }

    @Test
    void rollsOutFromTheHighestPod() {
        world.image = "v2";
        assertThat(world.run())
                .containsExactly(
                        new ReplacePod("job-2"), new ReplacePod("job-1"), new ReplacePod("job-0"), settled("v2", 3));
    }

    @Test
    void replacesNoPodDuringARescaleOrBeforeTheTemplateIsInEffect() {
        world.image = "v2";
        world.rescaling = true;
        assertThat(world.reconcile()).isInstanceOf(Step.Wait.class);
        world.rescaling = false;
        world.synced = false;
        assertThat(world.reconcile()).isInstanceOf(Step.Wait.class);
    }

    @Test
    void stopsAtAnImageThatDoesNotStartAndReplacesOnlyThatPodWhenItIsRestored() {
        world.image = World.CRASHING;
        assertThat(world.run()).containsExactly(new ReplacePod("job-2"), awaiting("Upgrading", "n2"));
        world.image = "v1";
        assertThat(world.run()).containsExactly(new ReplacePod("job-2"), settled("v1", 3));
    }

    @Test
    void reportsARefusalAndContinuesWithACorrectedImage() {
        world.image = World.REFUSED;
        var steps = world.run();
        assertThat(steps).hasSize(2).startsWith(new ReplacePod("job-2"));
        assertThat(steps.getLast()).isInstanceOfSatisfying(Step.Blocked.class, blocked -> {
            assertThat(blocked.reason()).isEqualTo("UpgradeRefused");
            assertThat(blocked.message()).contains("job-2", "the key groups differ");
        });

        world.replicas = 4;
        assertThat(world.run()).as("more pods would be refused too").containsExactly(steps.getLast());

        world.image = "v2";
        assertThat(world.run()).endsWith(settled("v2", 4));
    }

    @Test
    void takesASavepointOnceAndBeforeTheRollout() {
        world.savepoint = SAVEPOINT;
        world.image = "v2";
        assertThat(world.run())
                .startsWith(new Step.TakeSavepoint(SAVEPOINT), new ReplacePod("job-2"))
                .containsOnlyOnce(new Step.TakeSavepoint(SAVEPOINT));
    }

    @Test
    void holdsTheRolloutWhileTheRequestedSavepointHasFailed() {
        world.savepointsFail = true;
        world.savepoint = SAVEPOINT;
        world.image = "v2";
        assertThat(world.run()).hasSize(2).last().hasFieldOrPropertyWithValue("reason", "SavepointFailed");
        world.savepoint = null;
        assertThat(world.run()).endsWith(settled("v2", 3));
    }

    @Test
    void suspendsBeforeASavepointAndResumesAfterTheRollout() {
        world.suspend = true;
        world.savepoint = SAVEPOINT;
        world.generation++;
        assertThat(world.run()).hasSize(3).startsWith(new Step.Suspend(), new Step.TakeSavepoint(SAVEPOINT));

        world.suspend = false;
        world.image = "v2";
        world.generation++;
        assertThat(world.run()).endsWith(new ReplacePod("job-0"), new Step.Resume(), settled("v2", 3));
    }

    @Test
    void resumesAFailedJobOnceForEachChangeOfItsSpec() {
        world.stop();
        assertThat(world.reconcile()).hasFieldOrPropertyWithValue("reason", "JobStopped");
        world.generation++;
        assertThat(world.reconcile()).isEqualTo(new Step.Resume());
        world.stop();
        assertThat(world.reconcile()).hasFieldOrPropertyWithValue("reason", "JobStopped");
    }

    @Test
    void followsTheAutoscalerOnlyWhenNothingElseIsInProgress() {
        var advice = new Observation.Advice(4, "busy");
        world.advice = Optional.of(advice);
        world.image = "v2";
        assertThat(world.run())
                .containsSequence(new ReplacePod("job-0"), new Step.Autoscale(advice), new ScalePods(3, 4))
                .endsWith(settled("v2", 4));
    }

    /** {@link World} checks each step. */
    @Test
    void reachesTheLastSpecSafelyHoweverOftenItChangesOnTheWay() {
        var images = List.of("v1", "v2", "v3", World.REFUSED, World.CRASHING);
        for (int seed = 0; seed < 300; seed++) {
            var random = new Random(seed);
            var job = new World(1 + random.nextInt(6));
            try {
                for (int i = 0; i < 300; i++) {
                    switch (random.nextInt(60)) {
                        case 0 -> job.replicas = 1 + random.nextInt(8);
                        case 1 -> job.image = images.get(random.nextInt(images.size()));
                        case 2 -> job.suspend = random.nextInt(3) == 0;
                        case 3 -> job.pods.remove(random.nextInt(8));
                        default -> job.advance(random.nextInt(8));
                    }
                    job.generation++;
                    if (random.nextInt(3) == 0) {
                        job.reconcile();
                    }
                }
                job.image = "v4";
                job.suspend = false;
                job.generation++;
                assertThat(job.run()).endsWith(settled("v4", job.replicas));
                assertThat(job.members).hasSize(job.replicas);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + job.observe(), e);
            }
        }
    }
}
