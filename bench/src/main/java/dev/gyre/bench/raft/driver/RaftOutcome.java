package dev.gyre.bench.raft.driver;

import dev.gyre.bench.ChildJvm;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The results from the JVMs of one benchmark job.
 *
 * @param log the file that holds their stderr
 * @param forces the sync calls counted by strace, or empty
 */
record RaftOutcome(RaftRunSpec job, List<ChildJvm> jvms, Path log, String forces) {
    private <T> Stream<T> results(Class<T> type) {
        return jvms.stream().flatMap(jvm -> jvm.results(type).stream());
    }

    /** Why the job did not come to its end, or nothing. */
    String error() {
        var failure = results(ChildJvm.Failure.class).findFirst();
        if (failure.isPresent()) {
            return failure.get().message();
        }
        int status = jvms.stream()
                .filter(jvm -> !jvm.isAborted())
                .mapToInt(ChildJvm::status)
                .max()
                .orElse(0);
        if (status != 0) {
            return "ended with status " + status + "; see " + log;
        }
        return jvms.stream().anyMatch(ChildJvm::isAborted)
                ? "stopped, since the group with which it takes turns has failed; measure it alone with --only"
                : "";
    }

    /** What makes the rows of its loads worthless, or nothing. */
    String fault() {
        if (!error().isEmpty()) {
            return error();
        }
        if (windows(0).isEmpty()) {
            return "nothing was measured";
        }
        var end = agreement();
        return end.holds()
                ? ""
                : "not counted, the replicas disagree: " + end.submitted() + " submitted, applied " + end.found();
    }

    /** The windows of one of its loads, in the order of time. */
    List<RaftIntervalStats> windows(int load) {
        return results(RaftIntervalStats.class)
                .skip((long) load * job.times())
                .limit(job.times())
                .toList();
    }

    /** How its loads have ended. There must be no {@link #error}. */
    ReplicaAgreementVerdict agreement() {
        return results(ReplicaAgreementVerdict.class).findFirst().orElseThrow();
    }
}
