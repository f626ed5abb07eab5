package dev.gyre.workloads.edn;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;

/** Reads characters with two characters of lookahead, tracking the line and column. */
final class CharacterReader {
    /** Returned at the end of the text. */
    static final int END = -1;

    /** Marks an empty lookahead slot. */
    private static final int UNREAD = -2;

    private final BufferedReader in;
    private int first = UNREAD;
    private int second = UNREAD;
    private int line = 1;
    private int column = 1;

    CharacterReader(Reader in) {
        this.in = new BufferedReader(in);
    }

    /** Returns the next character without consuming it, or {@link #END}. */
    int peek() throws IOException {
        if (first == UNREAD) {
            first = in.read();
        }
        return first;
    }

    /** Returns the character after the next, or {@link #END}. */
    int peekSecond() throws IOException {
        if (peek() != END && second == UNREAD) {
            second = in.read();
        }
        return first == END ? END : second;
    }

    /** Consumes and returns the next character. */
    int take() throws IOException {
        int c = peek();
        if (c != END) {
            first = second;
            second = UNREAD;
            column++;
            if (c == '\n') {
                line++;
                column = 1;
            }
        }
        return c;
    }

    /** A place in the text, counted from 1. */
    record Position(int line, int column) {
        EdnException error(String problem) {
            return new EdnException(problem, line, column);
        }
    }

    /** Returns the position of the next character. */
    Position position() {
        return new Position(line, column);
    }
}
