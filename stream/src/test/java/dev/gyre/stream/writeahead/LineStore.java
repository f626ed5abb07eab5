package dev.gyre.stream.writeahead;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A store that appends lines and moves a mark atomically. It rejects lines that begin with "bad". */
final class LineStore {
    private final List<String> lines = new ArrayList<>();
    private final List<String> deadLetters = new ArrayList<>();
    private final TreeMap<String, Long> marks = new TreeMap<>();

    synchronized long mark(String writer) {
        return marks.getOrDefault(writer, 0L);
    }

    /**
     * Appends lines if the writer's mark is the expected one.
     *
     * @throws IllegalArgumentException if a line is rejected
     */
    synchronized boolean append(String writer, long expected, long mark, List<String> more, List<String> letters) {
        if (mark(writer) != expected) {
            return false;
        }
        if (more.stream().anyMatch(LineStore::isBad)) {
            throw new IllegalArgumentException("a line is bad");
        }
        marks.put(writer, mark);
        lines.addAll(more);
        deadLetters.addAll(letters);
        return true;
    }

    synchronized void setMarks(long mark) {
        marks.replaceAll((writer, old) -> mark);
    }

    static boolean isBad(String line) {
        return line.startsWith("bad");
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    synchronized List<String> deadLetters() {
        return List.copyOf(deadLetters);
    }
}
