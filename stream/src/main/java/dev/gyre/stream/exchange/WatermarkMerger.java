package dev.gyre.stream.exchange;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Combines the watermarks of an intake's inputs, taking into account those that are idle, joining or finished. */
final class WatermarkMerger {
    private final List<InputChannel> inputs;
    /** The edges whose senders share their upstream watermarks; see {@link Intake#goTogether}. */
    private final BitSet sharedEdges = new BitSet();

    /** By edge, the other edges whose activity it is going to share; see {@link Intake#wakesWith}. */
    private final Map<Integer, BitSet> leaders = new TreeMap<>();

    /** Creates a merger over a live list of inputs, which may be added and removed later. */
    WatermarkMerger(List<InputChannel> inputs) {
        this.inputs = inputs;
    }

    void goTogether(int edge) {
        sharedEdges.set(edge);
    }

    void wakesWith(int edge, int leader) {
        leaders.computeIfAbsent(edge, first -> new BitSet()).set(leader);
    }

    /** Returns whether any input holds back the merged watermark. */
    boolean isAnyAwaited() {
        for (var input : inputs) { // no stream: this runs for every watermark
            if (isAwaited(input)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the lowest watermark of the inputs that are waited for. */
    long least() {
        long least = Long.MAX_VALUE;
        for (var input : inputs) {
            if (isAwaited(input)) {
                least = Math.min(least, input.watermark);
            }
        }
        return least;
    }

    private boolean isAwaited(InputChannel input) {
        return input.hasTime() || isBehind(input) || isWaking(input);
    }

    /** Returns whether an idle input has yet to catch up with another sender on its shared edge. */
    private boolean isBehind(InputChannel input) {
        return isIdle(input)
                && sharedEdges.get(input.edge)
                && inputs.stream().anyMatch(other -> other.edge == input.edge && (other.hasTime() || other.isAtEnd()));
    }

    /** Returns whether an idle input has yet to hear from a source whose activity has already arrived on another edge. */
    private boolean isWaking(InputChannel input) {
        var edges = isIdle(input) ? leaders.get(input.edge) : null;
        return edges != null && inputs.stream().anyMatch(other -> edges.get(other.edge) && other.hasTime());
    }

    private static boolean isIdle(InputChannel input) {
        return input.isIdle && !input.isClosed() && !input.isJoining && !input.isAtEnd();
    }

    /** Returns whether any input is idle but may send again. */
    boolean isAnyIdle() {
        return inputs.stream().anyMatch(WatermarkMerger::isIdle);
    }

    /** Returns whether all inputs that count have ended or sent the final watermark. */
    boolean areAllAtEnd() {
        return inputs.stream().allMatch(input -> input.isAtEnd() || input.isSuspended || input.isJoining)
                && inputs.stream().anyMatch(InputChannel::isAtEnd);
    }

    /**
     * Returns the watermark to use when all inputs are idle: the highest of theirs. Otherwise the windows that fire
     * would depend on which input went idle last. A shared edge contributes its lowest watermark, because its slowest
     * sender has yet to emit the results up to the others' watermark.
     */
    long latest() {
        long latest = InputChannel.NONE;
        for (var input : inputs) {
            if (isIdle(input)) {
                latest = Math.max(latest, sharedEdges.get(input.edge) ? leastIdle(input.edge) : input.watermark);
            }
        }
        return latest;
    }

    private long leastIdle(int edge) {
        return inputs.stream()
                .filter(input -> input.edge == edge && isIdle(input))
                .mapToLong(input -> input.watermark)
                .min()
                .orElse(InputChannel.NONE);
    }

    /**
     * Returns the highest watermark that any worker can have reached when the markers are aligned. Without idle inputs,
     * all workers have the same one. A worker that saw an input as idle may be ahead of one that saw it as active, and
     * key groups move between them with their watermarks, so all must advance to this value.
     */
    long agreed() {
        long least = Long.MAX_VALUE;
        long highest = InputChannel.NONE;
        for (var input : inputs) {
            if (input.isAtEnd() || input.isJoining) {
                continue;
            }
            highest = Math.max(highest, input.watermark);
            if (!mayBeSkipped(input)) {
                least = Math.min(least, input.watermark);
            }
        }
        return least == Long.MAX_VALUE ? highest : least;
    }

    /** Returns whether a worker can have advanced past an input. Only another edge can take it past a shared one. */
    private boolean mayBeSkipped(InputChannel input) {
        return sharedEdges.get(input.edge)
                ? inputs.stream().anyMatch(other -> other.edge != input.edge)
                        && inputs.stream()
                                .allMatch(other -> other.edge != input.edge || other.wasIdle || other.isAtEnd())
                : input.wasIdle;
    }

    /**
     * Resets all inputs to the merged watermark once the markers are aligned. A sender may have been given a partition
     * that is further behind, and a joining sender has no watermark yet, so each sends a new one after its marker.
     */
    void restart(long merged) {
        for (var input : inputs) {
            input.isJoining = false;
            input.isIdle = false;
            input.wasIdle = false;
            input.watermark = Math.max(merged, input.assumed);
        }
    }
}
