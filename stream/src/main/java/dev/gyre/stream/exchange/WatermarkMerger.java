package dev.gyre.stream.exchange;

import java.util.BitSet;
import java.util.List;

/**
 * Combines the watermarks of an intake's inputs, taking into account those that are joining or finished.
 *
 * <p>A job waits for every input that has watermarks, whether or not it is idle: a silent stream is moved on at its source. An
 * idle input is skipped only on the other edges, such as those of late records.
 */
final class WatermarkMerger {
    private final List<InputChannel> inputs;

    /** The edges whose senders are waited for even while they are idle. */
    private final BitSet timedEdges = new BitSet();

    /** Creates a merger over a live list of inputs, which may be added and removed later. */
    WatermarkMerger(List<InputChannel> inputs) {
        this.inputs = inputs;
    }

    void alwaysAwait(int edge) {
        timedEdges.set(edge);
    }

    /** Returns the lowest watermark of the inputs that are waited for, or {@link Long#MAX_VALUE} if there are none. */
    long least() {
        long least = Long.MAX_VALUE;
        for (var input : inputs) { // no stream: this runs for every watermark
            if (input.isOpen() && (!input.isIdle || timedEdges.get(input.edge))) {
                least = Math.min(least, input.watermark);
            }
        }
        return least;
    }

    /** Returns whether any input may send again, and has not said that it is idle. */
    boolean isAnyActive() {
        for (var input : inputs) {
            if (input.isOpen() && !input.isIdle) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether any input is idle but may send again. */
    boolean isAnyIdle() {
        return inputs.stream().anyMatch(input -> input.isOpen() && input.isIdle);
    }

    /** Returns whether all inputs that count have ended or sent the final watermark. */
    boolean areAllAtEnd() {
        return inputs.stream().allMatch(input -> input.isAtEnd() || input.isSuspended || input.isJoining)
                && inputs.stream().anyMatch(InputChannel::isAtEnd);
    }

    /** Returns the watermark to use when all inputs are skipped: the highest, whichever of them went idle last. */
    long latest() {
        return inputs.stream()
                .filter(InputChannel::isOpen)
                .mapToLong(input -> input.watermark)
                .max()
                .orElse(InputChannel.NONE);
    }

    /**
     * Returns the highest watermark that any worker can have reached when the markers are aligned. Unless an input has been
     * skipped, all workers have the same one. Key groups move between them with their watermarks, so all advance to this value.
     */
    long agreed() {
        long least = Long.MAX_VALUE;
        long highest = InputChannel.NONE;
        for (var input : inputs) {
            if (input.isAtEnd() || input.isJoining) {
                continue;
            }
            highest = Math.max(highest, input.watermark);
            if (!input.wasIdle || timedEdges.get(input.edge)) {
                least = Math.min(least, input.watermark);
            }
        }
        return least == Long.MAX_VALUE ? highest : least;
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
