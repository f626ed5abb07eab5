package dev.gyre.stream.process;

/** The part of a process function's context through which built-in functions report records that are late for them. */
public interface LateOutput {
    /**
     * Counts the current record as late, and diverts it if its input has a stream for late records.
     *
     * @param side 0 for the left or only input, and 1 for the right input
     */
    void late(int side, Object record);
}
