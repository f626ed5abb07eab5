package dev.gyre.core.checker.elle.graph;

import java.util.List;

/**
 * Who wrote and who read a key. The order of its versions is open, but for what a {@link DependencyGraph} says of their
 * writers.
 *
 * @param writes the last write of each transaction that wrote the key
 * @param reads what transactions read that others had written, or the initial version
 */
public record KeyReadsAndWrites(List<Write> writes, List<Read> reads) {
    /** Copies the lists. */
    public KeyReadsAndWrites {
        writes = List.copyOf(writes);
        reads = List.copyOf(reads);
    }

    /** A transaction, and the version that it wrote. */
    public record Write(int writer, int version) {}

    /**
     * A transaction that read a version.
     *
     * @param writer the transaction that wrote it, or {@link #INITIAL}
     */
    public record Read(int reader, int writer, int version) {}

    /** Stands for the writer of the initial version, which is no transaction. */
    public static final int INITIAL = -1;
}
