package dev.gyre.stream.exchange;

import java.util.BitSet;
import java.util.List;

/** How far the inputs of an intake are in event time, taken together. */
final class WatermarkMerger {
    private final List<InputChannel> inputs;
    /** Edges whose senders all hear the same of time. */
    private final BitSet together = new BitSet();

    /** The times of inputs, which may come and go. */
    WatermarkMerger(List<InputChannel> inputs) {
        this.inputs = inputs;
    }

    void goTogether(int edge) {
        together.set(edge);
    }

    /** Whether there is an input whose epochs are waited for. */
    boolean isAnyAwaited() {
        for (var input : inputs) { // without a stream, as it is asked at each epoch
            if (isAwaited(input)) {
                return true;
            }
        }
        return false;
    }

    /** How far all are that are waited for. */
    long least() {
        long least = Long.MAX_VALUE;
        for (var input : inputs) {
            if (isAwaited(input)) {
                least = Math.min(least, input.epoch);
            }
        }
        return least;
    }

    private boolean isAwaited(InputChannel input) {
        return input.hasTime() || isBehind(input);
    }

    /** Whether an idle input has yet to hear what another one of its edge has heard. */
    private boolean isBehind(InputChannel input) {
        return isIdle(input)
                && together.get(input.edge)
                && inputs.stream().anyMatch(other -> other.edge == input.edge && (other.hasTime() || other.isAtEnd()));
    }

    private static boolean isIdle(InputChannel input) {
        return input.isIdle && !input.isClosed() && !input.isJoining && !input.isAtEnd();
    }

    /** Whether there is an input that may send more, and nobody knows when. */
    boolean isAnyIdle() {
        return inputs.stream().anyMatch(WatermarkMerger::isIdle);
    }

    /** Whether every input that counts has promised that nothing more comes. */
    boolean areAllAtEnd() {
        return inputs.stream().allMatch(input -> input.isAtEnd() || input.isSuspended || input.isJoining)
                && inputs.stream().anyMatch(InputChannel::isAtEnd);
    }

    /**
     * How far time is when all are idle: as far as any has promised. Else what is open would wait for whoever speaks next, or not, by who fell silent last. Senders of an edge that all
     * hear the same count as far as the last of them is: it has yet to tell what it hears.
     */
    long latest() {
        long latest = InputChannel.NONE;
        for (var input : inputs) {
            if (isIdle(input)) {
                latest = Math.max(latest, together.get(input.edge) ? leastIdle(input.edge) : input.epoch);
            }
        }
        return latest;
    }

    private long leastIdle(int edge) {
        return inputs.stream()
                .filter(input -> input.edge == edge && isIdle(input))
                .mapToLong(input -> input.epoch)
                .min()
                .orElse(InputChannel.NONE);
    }

    /**
     * How far any worker may be when it has met the markers. Without idle inputs all are equally far then. Who saw one idle when another was far ahead is
     * farther than who saw it awake; and as groups move between them, and keep their promises, all go as far.
     */
    long agreed() {
        long least = Long.MAX_VALUE;
        long most = InputChannel.NONE;
        for (var input : inputs) {
            if (input.isAtEnd() || input.isJoining) {
                continue;
            }
            most = Math.max(most, input.epoch);
            if (!mayBeSkipped(input)) {
                least = Math.min(least, input.epoch);
            }
        }
        return least == Long.MAX_VALUE ? most : least;
    }

    private boolean mayBeSkipped(InputChannel input) {
        return together.get(input.edge)
                ? inputs.stream().allMatch(other -> other.edge != input.edge || other.wasIdle || other.isAtEnd())
                : input.wasIdle;
    }

    /**
     * Whatever a sender has promised beyond the frontier counts no more: it may have been given a partition, from a worker that was farther behind, and joiners have promised
     * nothing yet. Behind its marker each sender says anew how far it is.
     */
    void restart(long frontier) {
        for (var input : inputs) {
            input.isJoining = false;
            input.isIdle = false;
            input.wasIdle = false;
            input.epoch = frontier;
        }
    }
}
