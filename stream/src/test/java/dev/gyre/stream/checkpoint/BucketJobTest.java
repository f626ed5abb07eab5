package dev.gyre.stream.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.Fault;
import dev.gyre.stream.Job;
import dev.gyre.stream.api.ResultProblem;
import dev.gyre.stream.api.SinkEnvironment.Fence;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.node.JobControl;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.testsupport.Slow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests what an operator sees of a simulated cluster whose snapshots are in a bucket. */
@Slow
class BucketJobTest {
    private final BucketWorld world = new BucketWorld(1);

    private long lastSeed;

    /** Runs a cluster without faults, and returns it for its last status. Its seed gives it an id of its own. */
    private BucketCluster run(Job job, int seconds, Consumer<BucketCluster> script) {
        return BucketCluster.run(job, ++lastSeed, List.of(), Duration.ofSeconds(seconds), Duration.ZERO, script);
    }

    private BucketCluster runWithInput(int records) {
        world.feed(records);
        return run(world.jobIn("a"), 4, cluster -> {});
    }

    @Test
    void outageHoldsOutputBackAndShowsInTheStatus() {
        for (var refused : List.of("", "pointer.json")) {
            long before = world.fed();
            var last = run(world.jobIn("a"), 14, cluster -> {
                var generation = new long[1];
                cluster.at(4, () -> {
                    generation[0] = cluster.status().generation();
                    world.buckets.refuse(request -> request.contains(refused));
                    world.feed(50);
                });
                cluster.at(10, () -> {
                    assertThat(cluster.notices()).contains("a/job-count/", "the server does not answer");
                    assertThat(world.committed()).isEqualTo(before);
                    world.buckets.refuse(request -> false);
                });
                cluster.at(13, () -> assertThat(cluster.status().generation()).isEqualTo(generation[0]));
            });
            assertThat(last.notices()).isEmpty();
            world.assertExact();
        }
    }

    @Test
    void overdueSnapshotIsReportedUntilOneCommits() {
        var overdue = JobProblem.SNAPSHOT_OVERDUE.id();
        var last = run(world.jobIn("a"), 75, cluster -> {
            cluster.at(4, () -> world.buckets.refuse(request -> true));
            cluster.at(60, () -> assertThat(cluster.notices()).doesNotContain(overdue));
            cluster.at(67, () -> {
                assertThat(cluster.notices()).contains(overdue);
                world.buckets.refuse(request -> false);
            });
        });
        assertThat(last.notices()).isEmpty();
    }

    @Test
    void busyJobSendsLittleMoreThanItsSnapshotsNeed() {
        var requests = new TreeMap<String, Long>();
        var first = new long[1];
        var last = run(world.jobIn("a"), 70, cluster -> {
            for (int second = 1; second < 9; second++) {
                cluster.at(second, () -> world.feed(3)); // so that parts refer to many older objects
            }
            cluster.at(10, () -> {
                first[0] = cluster.snapshot();
                world.buckets.refuse(request -> requests.merge(request.split(" ", -1)[0], 1L, Long::sum) == 0);
            });
        });

        // The status is up to half a second old, and the simulation goes on for five seconds after the last.
        double snapshots = (last.snapshot() - first[0]) * 65.5 / 60;
        assertThat(snapshots).isGreaterThan(250);
        assertThat((double) requests.getOrDefault("put", 0L))
                .as("three parts and the pointer")
                .isBetween(3.5 * snapshots, 4.1 * snapshots);
        assertThat((double) requests.getOrDefault("delete", 0L)).isBetween(2.5 * snapshots, 3.1 * snapshots);
        assertThat(requests).doesNotContainKey("get");
        assertThat((double) requests.getOrDefault("list", 0L)).isLessThan(snapshots / 20);
    }

    @Test
    void idleClusterNoticesWithinAMinuteThatItIsFenced() {
        world.isQuiet = true;
        world.watch("a");
        world.feed(30);
        var old = run(world.jobIn("a"), 66, cluster -> cluster.at(4, () -> runWithInput(0)));
        assertThat(old.notices()).contains(JobProblem.JOB_FAILED.id());
        runWithInputIn("a");
    }

    @Test
    void clusterWithAnUnusableSnapshotStopsAndResumesFromAnOlderOne() {
        world.isQuiet = true;
        world.watch("a");
        world.feed(30);
        var codes = new ArrayList<String>();
        var older = new long[1];
        var last = run(world.jobIn("a"), 36, cluster -> {
            cluster.at(4, () -> world.feed(1));
            cluster.at(5, () -> resumeFrom(1, cluster, codes));
            cluster.at(7, () -> {
                var snapshot = world.pointer("a").flatMap(Pointer::snapshot).orElseThrow();
                older[0] = snapshot.snapshot() - 2; // the one in between has the output of the last record
                world.buckets
                        .peek(
                                world.buckets.location("a").ofJob("count"),
                                ObjectName.newestPart(snapshot).orElseThrow())
                        .ifPresent(bytes -> Arrays.fill(bytes, (byte) 0));
                cluster.restartAll(world.jobIn("a"));
            });
            cluster.at(18, () -> {
                assertThat(cluster.status().findings()).anyMatch(finding -> finding.is(JobProblem.SNAPSHOT_UNUSABLE));
                assertThat(cluster.notices())
                        .contains(List.of(older[0], older[0] + 1).toString());
                resumeFrom(1, cluster, codes);
            });
            cluster.at(19, () -> {
                cluster.simulation().inject(new Fault.Crash("n2"));
                resumeFrom(older[0], cluster, codes);
            });
            cluster.at(30, () -> cluster.simulation().inject(new Fault.Restart("n2")));
        });
        assertThat(codes)
                .containsExactly(JobProblem.JOB_NOT_STOPPED.id(), JobProblem.SNAPSHOT_NOT_RETAINED.id(), "done");
        assertThat(last.notices()).isEmpty();
        runWithInput(30);
        assertThat(world.assertComplete()).isOne();
    }

    private static void resumeFrom(long snapshot, BucketCluster cluster, List<String> codes) {
        cluster.simulation()
                .client(JobMessage.class)
                .call(
                        "n1",
                        new JobMessage.Asked(Request.Resume.from(snapshot, "r" + codes.size())),
                        Duration.ofSeconds(20))
                .whenDone(outcome -> codes.add(
                        ((JobMessage.Answered) outcome.orThrow()).problem().orElse("done")));
    }

    @Test
    void objectThatTheBucketHasLostIsReplacedWithinAMinute() {
        world.isQuiet = true;
        world.feed(100);
        run(
                world.jobIn("a"),
                66,
                cluster -> cluster.at(4, () -> {
                    var bucket = world.buckets.location("a").ofJob("count").open();
                    world.parts("a").forEach(bucket::delete);
                }));

        runWithInput(50);
        world.assertExact();
    }

    @Test
    void jobMovesOnlyToALocationThatWorks() {
        run(world.jobIn("a"), 24, cluster -> {
            cluster.at(4, () -> {
                world.buckets.refuse(request -> request.contains(" b/"));
                cluster.install(world.jobIn("b"));
                cluster.restart("n1");
            });
            cluster.at(7, () -> cluster.restart("n2"));
            cluster.at(12, () -> world.feed(30));
            cluster.at(16, () -> {
                world.assertExact();
                assertThat(cluster.notices()).contains(JobProblem.SNAPSHOT_LOCATION_UNUSABLE.id(), "n1", "b/job-count");
                world.buckets.refuse(request -> false);
            });
        });
        assertThat(world.parts("b")).isNotEmpty();
    }

    @Test
    void fencedClusterStopsAndCannotBeResumed() {
        world.watch("a");
        world.feed(30);
        var old = run(world.jobIn("a"), 12, cluster -> {
            cluster.at(4, () -> {
                runWithInput(30);
                world.assertExact();
                world.feed(30);
            });
            cluster.at(7, () -> {
                assertThat(cluster.notices()).contains(JobProblem.JOB_FAILED.id(), "is fenced", "its own prefix");
                cluster.simulation()
                        .client(JobControl.class)
                        .call("n1", new JobControl.ResumeJob(), Duration.ofSeconds(1));
            });
        });
        assertThat(old.notices())
                .contains(JobProblem.SNAPSHOT_POINTER_BLOCKED.id())
                .doesNotContain(JobProblem.JOB_FAILED.id());
        assertThat(world.committed()).isEqualTo(60);
    }

    @Test
    void successorOfAClusterWithoutSnapshotUsesHigherGenerations() {
        world.buckets.refuse(request -> request.contains("snapshot-"));
        long generation = runWithInput(30).status().generation();
        world.buckets.refuse(request -> false);
        assertThat(runWithInput(30).status().generation()).isGreaterThan(generation);
        world.assertExact();
    }

    @Test
    void clusterThatTakesOverShowsTheFindingsOfItsPredecessor() {
        assertThat(runWithInput(30).notices()).isEmpty();
        world.findings = List.of(ResultProblem.RECORDS_IN_DOUBT.problem("some may be missing"));
        runWithInput(30);

        world.findings = List.of();
        assertThat(runWithInput(30).notices()).contains("some may be missing");
        world.assertExact();
    }

    @Test
    void clustersThatTakeOverContinueTheFenceOfTheFirst() {
        runWithInput(30);
        var first = world.pointer("a").orElseThrow().cluster();
        runWithInput(30);
        runWithInput(30);

        assertThat(world.fences).extracting(Fence::job).hasSizeGreaterThan(2).containsOnly(first);
        assertThat(world.fences.stream().map(Fence::number).toList()).isSorted();
    }

    @Test
    void programWithOtherKeyGroupsDoesNotTakeOver() {
        runWithInput(30);
        var owner = world.pointer("a");
        var other = run(world.job(32).snapshotsIn(world.buckets.location("a")), 4, cluster -> {});
        assertThat(other.notices()).contains("has 16 key groups, but this program has 32", "another prefix");
        assertThat(world.pointer("a")).isEqualTo(owner);
    }

    @Test
    void clusterThatMovesIntoAnOccupiedPrefixWaitsAndCanReturn() {
        run(new BucketWorld(2).job().snapshotsIn(world.buckets.location("taken")), 4, cluster -> {});
        var owner = world.pointer("taken");
        world.feed(30);
        run(world.jobIn("a"), 24, cluster -> {
            cluster.at(4, () -> cluster.restartAll(world.jobIn("taken")));
            cluster.at(12, () -> {
                assertThat(cluster.notices())
                        .contains(JobProblem.SNAPSHOT_POINTER_BLOCKED.id(), "s3://bucket/taken/job-count");
                cluster.restartAll(world.jobIn("a"));
                world.feed(30);
            });
        });
        assertThat(world.pointer("taken")).isEqualTo(owner);
        world.assertExact();
    }

    @Test
    void moveWaitsForThePreviousBucketAndThenEmptiesIt() {
        world.feed(30);
        run(world.jobIn("a"), 30, cluster -> {
            cluster.at(4, () -> {
                world.buckets.refuse(request -> request.contains(" a/"));
                cluster.restartAll(world.jobIn("b"));
                world.feed(30);
            });
            cluster.at(14, () -> {
                assertThat(cluster.notices()).contains(JobProblem.SNAPSHOT_UNREADABLE.id(), "a/job-count");
                world.buckets.refuse(request -> false);
            });
        });
        world.assertExact();
        var last = world.pointer("a").flatMap(Pointer::snapshot).orElseThrow();
        var older = last.parts().stream().flatMap(part -> part.older().stream()).toList();
        assertThat(older)
                .as("objects that the last snapshot in a needed")
                .isNotEmpty()
                .noneMatch(world.parts("a")::contains);
        runWithInputIn("b");
    }

    private void runWithInputIn(String prefix) {
        world.feed(30);
        run(world.jobIn(prefix), 4, cluster -> {});
        world.assertExact();
    }

    @Test
    void serverThatIgnoresConditionsIsRefused() {
        world.buckets.ignoreConditions();
        assertThat(runWithInput(30).notices()).contains("ignores the conditions");
        assertThat(world.committed()).isZero();
    }

    @Test
    void workerThatCannotWriteDoesNotFillTheBucket() {
        world.watch("a");
        run(world.jobIn("a"), 30, cluster -> {
            cluster.at(4, () -> world.buckets.refuse(request -> request.contains("-of-1-")));
        });
        assertThat(world.parts("a")).hasSizeLessThan(30);
        world.buckets.refuse(request -> false);
        runWithInputIn("a");
    }

    private static void savepoint(BucketCluster cluster, String url, List<Answer> answers) {
        cluster.simulation()
                .client(JobMessage.class)
                .call("n1", new JobMessage.JobSavepoint(url), Duration.ofSeconds(2))
                .whenDone(outcome -> {
                    if (outcome instanceof Outcome.Ok<JobMessage>(JobMessage.Answered(var answer, var problem))) {
                        answers.add(answer);
                    }
                });
    }

    @Test
    void trialFromASavepointDoesNotTakeItsOriginalOver() {
        var answers = new ArrayList<Answer>();
        world.feed(30);
        run(world.jobIn("a"), 7, cluster -> cluster.at(4, () -> savepoint(cluster, "s3://bucket/saved", answers)));
        assertThat(answers).singleElement().isInstanceOf(Answer.Done.class);
        var owner = world.pointer("a");
        var saved = world.buckets.location("saved");

        var trial = run(world.jobIn("a").startingFrom(saved), 4, cluster -> {});
        assertThat(trial.notices()).contains("starts from the savepoint in s3://bucket/saved, and that job did not");
        assertThat(world.pointer("a")).isEqualTo(owner);

        // Under its own prefix it runs, and later resumes from there although the program still names the savepoint.
        for (int start = 0; start < 2; start++) {
            world.feed(30);
            assertThat(run(world.jobIn("b").startingFrom(saved), 4, cluster -> {})
                            .notices())
                    .isEmpty();
            world.assertExact();
        }
    }

    @Test
    void requestCannotSendASavepointToAnotherServer() {
        var answers = new ArrayList<Answer>();
        run(
                world.jobIn("a"),
                6,
                cluster -> cluster.at(
                        4, () -> savepoint(cluster, "s3://bucket/saved?endpoint=http://127.0.0.1:1", answers)));
        assertThat(answers)
                .singleElement()
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        refused -> assertThat(refused.reason()).contains("leave the endpoint out"));
    }
}
