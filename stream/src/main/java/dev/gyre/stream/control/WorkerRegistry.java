package dev.gyre.stream.control;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The known workers, with the latest incarnation of each. */
final class WorkerRegistry {
    /** The latest incarnation of a worker. This is also its serialized form. */
    record Life(int worker, long incarnation, boolean lost) {}

    private final SortedMap<Integer, Life> incarnations = new TreeMap<>();

    List<Life> kept() {
        return List.copyOf(incarnations.values());
    }

    void restore(List<Life> kept) {
        incarnations.clear();
        kept.forEach(life -> incarnations.put(life.worker, life));
    }

    Optional<Life> life(int worker) {
        return Optional.ofNullable(incarnations.get(worker));
    }

    void put(Life life) {
        incarnations.put(life.worker, life);
    }

    boolean isAlive(int worker) {
        return life(worker).map(life -> !life.lost).orElse(false);
    }

    /** Returns the workers that are not lost. Runs on every tick, so it avoids streams; see {@link Coordinator}. */
    List<Integer> alive() {
        var alive = new ArrayList<Integer>();
        for (var life : incarnations.values()) {
            if (!life.lost) {
                alive.add(life.worker);
            }
        }
        return Collections.unmodifiableList(alive);
    }

    /** Returns why a job cannot run on the given workers, or empty if it can. */
    Optional<String> refusal(Collection<Integer> wanted, int groups) {
        if (wanted.isEmpty()) {
            return Optional.of("a job needs at least one worker");
        }
        if (wanted.size() > groups) {
            return Optional.of("a job with " + groups + " key groups runs on at most " + groups + " workers, not on "
                    + wanted.size());
        }
        var missing = new ArrayList<String>();
        for (int worker : wanted) {
            if (!isAlive(worker)) {
                missing.add(worker + (incarnations.containsKey(worker) ? " is lost" : " is unknown"));
            }
        }
        return missing.isEmpty() ? Optional.empty() : Optional.of("worker " + String.join(", worker ", missing));
    }
}
