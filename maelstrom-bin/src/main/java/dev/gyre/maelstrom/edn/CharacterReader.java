package dev.gyre.maelstrom.edn;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;

/** The characters of a text, one after another, with the place of each. */
final class CharacterReader {
    /** After the last one. */
    static final int END = -1;

    /** Nothing was looked at yet. */
    private static final int UNREAD = -2;

    private final BufferedReader in;
    private int first = UNREAD;
    private int second = UNREAD;
    private int line = 1;
    private int column = 1;

    CharacterReader(Reader in) {
        this.in = new BufferedReader(in);
    }

    /** The next character, or {@link #END}; it stays the next. */
    int peek() throws IOException {
        if (first == UNREAD) {
            first = in.read();
        }
        return first;
    }

    /** The character after the next, or {@link #END}. */
    int peekSecond() throws IOException {
        if (peek() != END && second == UNREAD) {
            second = in.read();
        }
        return first == END ? END : second;
    }

    /** Takes the next character. */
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

    /** The place of the next character. */
    Position position() {
        return new Position(line, column);
    }
}
