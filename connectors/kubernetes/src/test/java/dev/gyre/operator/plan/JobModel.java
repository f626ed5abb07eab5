package dev.gyre.operator.plan;

import dev.gyre.core.Problem;
import dev.gyre.operator.plan.JobState.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A model of the decisions that a job takes by itself: it switches and reverts programs, rescales, and commits
 * snapshots.
 */
final class JobModel {
    /** A program that does not fit the job's state. */
    static final String REFUSED = "refused";

    /** A program whose location of snapshots does not exist. */
    static final String BAD_BUCKET = "bad-bucket";

    /** A program that fails on its first record. */
    static final String THROWING = "throwing";

    /** A program that blocks its node on its first record. */
    static final String HANGING = "hanging";

    /** The suffix of an image with the same program, but with credentials that the bucket refuses. */
    static final String BAD_CREDENTIALS = "+bad-credentials";

    static final Duration STALL = Duration.ofSeconds(61);

    final Set<String> members = new TreeSet<>();
    final List<String> workers = new ArrayList<>();
    Phase phase = Phase.RUNNING;
    List<Problem> findings = List.of();
    boolean rescaling;
    int desiredWorkers;
    long snapshot = 7;
    Instant committedAt = Instant.EPOCH;
    String program = "v1";
    private String snapshotProgram = program;
    private final Set<String> reverted = new TreeSet<>();
    private long attempt = 1;
    private long version;

    private static String programOf(String image) {
        return image.replace(BAD_CREDENTIALS, "");
    }

    boolean isRefused(String image) {
        return image.equals(REFUSED) || reverted.contains(image);
    }

    boolean isAccepted(String image) {
        return !isRefused(image) && !image.equals(BAD_BUCKET);
    }

    /** Takes the job's next decisions, given the image of each live node. */
    void step(SortedMap<String, String> alive, Instant now) {
        reverted.retainAll(alive.values());
        if (phase == Phase.SUSPENDED) {
            committedAt = now;
            return;
        }
        boolean hasCurrent = !nodesWith(program, alive).isEmpty();
        alive.values().stream()
                .map(JobModel::programOf)
                .filter(other -> !other.equals(program) && isAccepted(other))
                .filter(other ->
                        !hasCurrent || (2 * nodesWith(other, alive).size() > members.size() && canCommit(alive)))
                .findFirst()
                .ifPresent(this::start);
        var eligible = nodesWith(program, alive);
        var chosen = new ArrayList<>(workers);
        chosen.retainAll(eligible);
        eligible.stream().filter(node -> !workers.contains(node)).forEach(chosen::add);
        assign(chosen.stream().limit(desiredWorkers).toList());
        phase = workers.isEmpty() ? Phase.STARTING : Phase.RUNNING;
        if (phase == Phase.RUNNING && program.equals(THROWING)) {
            if (nodesWith(snapshotProgram, alive).isEmpty()) {
                stop();
            } else {
                reverted.add(program);
                start(snapshotProgram);
            }
        }
    }

    private static List<String> nodesWith(String wanted, SortedMap<String, String> alive) {
        return alive.entrySet().stream()
                .filter(node -> programOf(node.getValue()).equals(wanted))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void start(String next) {
        program = next;
        resume();
    }

    void resume() {
        attempt++;
        phase = Phase.STARTING;
        workers.clear();
    }

    void stop() {
        phase = Phase.SUSPENDED;
        workers.clear();
    }

    void assign(List<String> nodes) {
        if (!nodes.equals(workers)) {
            version++;
            workers.clear();
            workers.addAll(nodes);
        }
    }

    private boolean canCommit(SortedMap<String, String> alive) {
        return phase == Phase.RUNNING
                && !rescaling
                && !program.equals(HANGING)
                && workers.stream().allMatch(node -> program.equals(alive.get(node)));
    }

    /** Takes a snapshot, and returns whether it has been committed. */
    boolean commit(SortedMap<String, String> alive, Instant now) {
        if (!canCommit(alive)) {
            return false;
        }
        snapshot++;
        snapshotProgram = program;
        committedAt = now;
        return true;
    }

    JobState state(SortedMap<String, String> alive, Instant now) {
        var refusals = new TreeMap<>(alive);
        refusals.values().removeIf(image -> !isRefused(image));
        refusals.replaceAll((node, image) -> image.equals(REFUSED) ? "the key groups differ" : "it has thrown");
        var others = alive.keySet().stream()
                .filter(node -> !nodesWith(program, alive).contains(node))
                .collect(Collectors.toSet());
        var stall = Optional.of("nothing is committed").filter(text -> now.isAfter(committedAt.plus(STALL)));
        return new JobState(
                phase,
                desiredWorkers,
                List.copyOf(workers),
                rescaling,
                alive.keySet(),
                Set.copyOf(members),
                Set.copyOf(members),
                others,
                refusals,
                Optional.of(snapshot),
                attempt,
                version,
                stall,
                findings);
    }
}
