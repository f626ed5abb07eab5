package dev.gyre.stream.control;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The begin of a job whose nodes begin {@linkplain Together together}. No worker of before lives, but the log does not tell: a generation on the lives that it has would be over as soon as the
 * next worker registers, and who does not come again would be waited for until its silence is long enough. So workers without a node are lost at once, and the first generation waits until the
 * others are there.
 */
final class ColdStartGate {
    private final ControlState state;
    private final Optional<Together> together;
    private final long patienceNanos;
    /** Lives of before that are not over by the log. */
    private final SortedMap<Integer, Long> former = new TreeMap<>();

    private boolean hasBegun;
    private long begunNanos;
    private long generationBefore;

    /** @param patienceNanos who has not come by then does not count */
    ColdStartGate(ControlState state, Optional<Together> together, long patienceNanos) {
        this.state = state;
        this.together = together;
        this.patienceNanos = patienceNanos;
    }

    /** Whether the job is one whose nodes begin together. */
    boolean isTogether() {
        return together.isPresent();
    }

    /** This node leads, and all that was decided before is known here. Nobody else ever decides, so nobody has registered yet in this life of the job. */
    void begin(long nowNanos) {
        if (together.isEmpty() || hasBegun) {
            return;
        }
        hasBegun = true;
        begunNanos = nowNanos;
        generationBefore = state.generation();
        state.alive().forEach(worker -> former.put(worker, life(worker)));
    }

    private long life(int worker) {
        return state.incarnation(worker).orElseThrow();
    }

    private boolean isUnderWay() {
        return hasBegun && state.generation() == generationBefore;
    }

    /** Gives up a worker for which there is no node any more. */
    Optional<ControlEntry> loseOne() {
        if (former.isEmpty()) {
            return Optional.empty();
        }
        former.entrySet().removeIf(life -> !state.isAlive(life.getKey()) || life(life.getKey()) != life.getValue());
        int nodes = together.map(Together::nodes).orElse(Integer.MAX_VALUE);
        return former.tailMap(nodes).entrySet().stream()
                .findFirst()
                .map(life -> new ControlEntry.WorkerLost(life.getKey(), life.getValue()));
    }

    /** On how many workers the next generation is to run, after one on {@code before}. */
    int wanted(int before) {
        return isUnderWay()
                ? together.orElseThrow()
                        .workers()
                        .orElse(Math.min(before, together.orElseThrow().nodes()))
                : before;
    }

    /** Whether the next generation is to wait for workers that are about to come. */
    boolean isWaiting(int wanted, long nowNanos) {
        return isUnderWay()
                && nowNanos - begunNanos < patienceNanos
                && (!former.isEmpty() || state.alive().size() < wanted);
    }
}
