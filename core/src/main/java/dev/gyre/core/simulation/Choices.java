package dev.gyre.core.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The random choices of a run, in the order in which they were made. Each choice is a 64-bit number drawn from a named
 * stream.
 *
 * <p>{@link Simulation#record} returns the choices of a run, and {@link Simulation#replay} repeats the run from them.
 * Editing the choices gives a different run that is just as reproducible, so a tool can search for a simpler failure
 * without knowing what each choice means. This class is not thread-safe.
 */
public final class Choices {
    private final List<String> streams = new ArrayList<>();
    private int[] drawnBy = new int[1024];
    private long[] values = new long[1024];
    private int size;

    /** The seed of the recorded run. */
    long seed;

    /** Creates an empty sequence, for {@link RandomStreams#recordingTo}. */
    public Choices() {}

    /** Returns the number of choices. */
    public int size() {
        return size;
    }

    /**
     * Returns the name of the stream from which a choice was drawn. This is the stream's purpose, followed by a suffix
     * such as {@code #2} if an earlier stream had the same purpose.
     *
     * @throws IndexOutOfBoundsException if there is no such choice
     */
    public String stream(int index) {
        return streams.get(drawnBy[checkIndex(index)]);
    }

    /**
     * Returns the number that was drawn for a choice.
     *
     * @throws IndexOutOfBoundsException if there is no such choice
     */
    public long value(int index) {
        return values[checkIndex(index)];
    }

    private int checkIndex(int index) {
        if (index < 0 || index >= size) {
            throw new IndexOutOfBoundsException("choice " + index + " is out of bounds for size " + size);
        }
        return index;
    }

    /**
     * Returns a copy in which the choice at {@code index} has the given value.
     *
     * @throws IndexOutOfBoundsException if there is no such choice
     */
    public Choices with(int index, long value) {
        checkIndex(index);
        var changed = without(size, size);
        changed.values[index] = value;
        return changed;
    }

    /**
     * Returns a copy without a range of choices. On replay, the later values of each affected stream are drawn earlier,
     * and a stream that has run out yields 0.
     *
     * @param from the index of the first choice to remove
     * @param to the index after the last choice to remove
     */
    public Choices without(int from, int to) {
        var shorter = new Choices();
        shorter.seed = seed;
        shorter.streams.addAll(streams);
        for (int i = 0; i < size; i++) {
            if (i < from || i >= to) {
                shorter.add(drawnBy[i], values[i]);
            }
        }
        return shorter;
    }

    int newStream(String purpose) {
        long same = streams.stream()
                .filter(name -> name.equals(purpose) || name.startsWith(purpose + " #"))
                .count();
        streams.add(same == 0 ? purpose : purpose + " #" + (same + 1));
        return streams.size() - 1;
    }

    void add(int stream, long value) {
        if (size == values.length) {
            values = Arrays.copyOf(values, 2 * size);
            drawnBy = Arrays.copyOf(drawnBy, 2 * size);
        }
        values[size] = value;
        drawnBy[size++] = stream;
    }

    /** Returns the values of one stream, in order. */
    long[] of(String stream) {
        int number = streams.indexOf(stream);
        return IntStream.range(0, size)
                .filter(i -> drawnBy[i] == number)
                .mapToLong(i -> values[i])
                .toArray();
    }

    String name(int stream) {
        return streams.get(stream);
    }
}
