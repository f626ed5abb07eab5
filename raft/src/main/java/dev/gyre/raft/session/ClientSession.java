package dev.gyre.raft.session;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of one session: the highest acknowledged sequence number, and the stored answers above it. */
final class ClientSession {
    private static final long[] NO_SEQUENCES = {};
    private static final byte[][] NO_ANSWERS = {};
    private static final byte[] DISCARDED = {};

    /** The answers by ascending number, from {@link #start} to {@link #end}. Most are added at the end. */
    private long[] sequences = NO_SEQUENCES;

    private byte[][] answers = NO_ANSWERS;
    private int start;
    private int end;
    private long lastUsedNanos;
    private long acknowledged;
    private long answerBytes;

    ClientSession(long lastUsedNanos, long acknowledged) {
        this.lastUsedNanos = lastUsedNanos;
        this.acknowledged = acknowledged;
    }

    void use(long nowNanos) {
        lastUsedNanos = nowNanos;
    }

    void acknowledge(long upTo) {
        if (upTo > acknowledged) {
            acknowledged = upTo;
            for (; start < end && sequences[start] <= upTo; start++) {
                answerBytes -= answers[start].length;
                answers[start] = DISCARDED;
            }
        }
    }

    /** Stores the answer to a request that has none. */
    void put(long sequence, byte[] answer) {
        if (end == sequences.length || answerCount() < sequences.length / 8) {
            int capacity = 2 * answerCount() + 2;
            sequences = Arrays.copyOfRange(sequences, start, start + capacity);
            answers = Arrays.copyOfRange(answers, start, start + capacity);
            end -= start;
            start = 0;
        }
        int place = -find(sequence) - 1;
        System.arraycopy(sequences, place, sequences, place + 1, end - place);
        System.arraycopy(answers, place, answers, place + 1, end - place);
        sequences[place] = sequence;
        answers[place] = answer;
        end++;
        answerBytes += answer.length;
    }

    private int find(long sequence) {
        return start == end || sequence > sequences[end - 1]
                ? -end - 1
                : Arrays.binarySearch(sequences, start, end, sequence);
    }

    byte @Nullable [] answer(long sequence) {
        int place = find(sequence);
        return place < 0 ? null : answers[place];
    }

    int answerCount() {
        return end - start;
    }

    /** Returns whether a new request may run. The size of its answer is not known yet, so it is not counted. */
    boolean hasRoom(long sequence, SessionSettings settings) {
        return sequence - acknowledged <= settings.window() && answerBytes < settings.maxAnswerBytes();
    }

    long lastUsedNanos() {
        return lastUsedNanos;
    }

    long acknowledged() {
        return acknowledged;
    }

    /** Returns the highest number that has been answered or acknowledged. */
    long lastSequence() {
        return start == end ? acknowledged : sequences[end - 1];
    }

    long answerBytes() {
        return answerBytes;
    }

    /** Returns a copy of the stored answers, by ascending sequence number. */
    SortedMap<Long, byte[]> answers() {
        var copy = new TreeMap<Long, byte[]>();
        for (int place = start; place < end; place++) {
            copy.put(sequences[place], answers[place]);
        }
        return copy;
    }
}
