package dev.gyre.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.operator.api.JobSpec;
import dev.gyre.operator.api.SavepointHistory;
import java.io.IOException;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PeriodicSavepointsTest {
    private static final long HOUR = 3600;

    private final World world = new World(3);
    private final Bucket bucket = new Bucket();
    private String prefix = "";

    private static final class Bucket implements PeriodicSavepoints.Store {
        final SortedSet<String> savepoints = new TreeSet<>();
        boolean losesReplies;
        boolean refusesDeletions;

        @Override
        public Optional<String> savepoint(String location) throws IOException {
            savepoints.add(location);
            if (losesReplies) {
                throw new IOException("no reply");
            }
            return Optional.empty();
        }

        @Override
        public Optional<String> deleteSavepoint(String location) throws IOException {
            if (refusesDeletions || location.startsWith("mistyped/")) {
                throw new IOException("access denied");
            }
            savepoints.remove(location);
            return Optional.empty();
        }
    }

    /** Lets minutes pass. Each savepoint is named after its minute, which counts from 1000. */
    private void elapse(int minutes) {
        for (int i = 0; i < minutes; i++) {
            var location = prefix + (1000 + world.now.getEpochSecond() / 60);
            var seen = world.observe();
            if (PeriodicSavepoints.due(seen).isPresent()) {
                PeriodicSavepoints.take(seen, location, bucket, history -> world.status = world.status.with(history));
            }
            world.now = world.now.plusSeconds(59);
            world.tick();
            world.reconcile();
        }
    }

    @Test
    void latestOnesAreKeptAndTheJobStaysReady() {
        world.schedule = new JobSpec.SavepointSchedule("s3://bucket", HOUR, 2, null);
        elapse(200);

        assertThat(bucket.savepoints).containsExactly("1120", "1180");
        assertThat(world.status.savepointHistory().kept())
                .extracting(SavepointHistory.Entry::location)
                .containsExactly("1180", "1120");
        assertThat(world.condition(Statuses.READY)).isEqualTo("True UpToDate");
    }

    @Test
    void oldOneIsKeptUntilItHasASuccessor() {
        world.schedule = new JobSpec.SavepointSchedule("s3://bucket", HOUR, 5, 2 * HOUR);
        elapse(130);
        world.suspend = true;
        elapse(300);
        assertThat(bucket.savepoints).containsExactly("1000", "1060", "1120");

        world.suspend = false;
        world.generation++;
        elapse(5);
        assertThat(bucket.savepoints).containsExactly("1432");
    }

    @Test
    void failureIsReportedAndRetriedAndLeavesNothingBehind() {
        world.schedule = new JobSpec.SavepointSchedule("s3://bucket", HOUR, 1, null);
        elapse(30);
        bucket.losesReplies = true;
        elapse(45);
        assertThat(bucket.savepoints).containsExactly("1000", "1060", "1070");
        assertThat(world.condition(Statuses.DEGRADED)).isEqualTo("True PeriodicSavepointFailed");

        bucket.losesReplies = false;
        bucket.refusesDeletions = true;
        elapse(10);
        assertThat(world.status.savepointHistory().failure()).isEqualTo("access denied");

        bucket.refusesDeletions = false;
        elapse(10);
        assertThat(bucket.savepoints).containsExactly("1090");
        assertThat(world.condition(Statuses.DEGRADED)).startsWith("False");
    }

    @Test
    void noneIsTakenDuringARollout() {
        world.schedule = new JobSpec.SavepointSchedule("s3://bucket", HOUR, 1, null);
        world.image = "v2";

        assertThat(PeriodicSavepoints.due(world.observe())).isEmpty();
        world.run();
        assertThat(PeriodicSavepoints.due(world.observe())).isPresent();
    }

    @Test
    void attemptAtAMistypedLocationDoesNotStopLaterDeletions() {
        world.schedule = new JobSpec.SavepointSchedule("s3://bucket", HOUR, 1, null);
        elapse(30);
        prefix = "mistyped/";
        bucket.losesReplies = true;
        elapse(35);
        prefix = "";
        bucket.losesReplies = false;
        elapse(10);

        assertThat(bucket.savepoints).containsExactly("1070", "mistyped/1060");
        assertThat(world.condition(Statuses.DEGRADED)).startsWith("False");
    }
}
