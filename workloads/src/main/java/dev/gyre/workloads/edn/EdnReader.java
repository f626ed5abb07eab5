package dev.gyre.workloads.edn;

import dev.gyre.workloads.edn.CharacterReader.Position;
import dev.gyre.workloads.text.Phrases;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Reads EDN values in sequence. It is safe on any input, because the nesting depth and the sizes of tokens and values
 * are bounded.
 */
public final class EdnReader {
    /** The maximum nesting depth: far more than real data needs, and far less than a thread's stack allows. */
    public static final int DEPTH_MAX = 200;

    /** The maximum length of a string or token in characters, so that a missing quote cannot exhaust the heap. */
    public static final int TOKEN_MAX = 1 << 20;

    /** The maximum number of values nested in one value. It is large, because a read may return a whole list. */
    public static final int PARTS_MAX = 1 << 20;

    private static final int SHOWN_MAX = 40;
    private static final String DELIMITERS = "()[]{}\";\\";

    private final CharacterReader in;
    private Position last = new Position(1, 1);
    private int depth;
    private int parts;
    private int closing = CharacterReader.END;

    /** Creates a reader. */
    public EdnReader(Reader in) {
        this.in = new CharacterReader(in);
    }

    /** Returns the line on which the last value began, counted from 1. */
    public int line() {
        return last.line();
    }

    /** Returns the column at which the last value began, counted from 1. */
    public int column() {
        return last.column();
    }

    /**
     * Steps into a vector or a list when one comes next, so that {@link #next} reads its elements one by one.
     *
     * @return whether it did
     */
    public boolean enter() throws IOException, EdnException {
        skip();
        int c = in.peek();
        if (c != '[' && c != '(') {
            return false;
        }
        in.take();
        closing = c == '[' ? ']' : ')';
        return true;
    }

    /**
     * Returns the next value, or empty at the end of the text or of the {@linkplain #enter entered} collection. Nothing
     * may follow an entered collection.
     */
    public Optional<EdnValue> next() throws IOException, EdnException {
        parts = 0;
        skip();
        last = in.position();
        int c = in.peek();
        if (closing == CharacterReader.END) {
            return c == CharacterReader.END ? Optional.empty() : Optional.of(value());
        }
        if (c != closing) {
            return Optional.of(value());
        }
        in.take();
        closing = CharacterReader.END;
        skip();
        if (in.peek() != CharacterReader.END) {
            throw wrong("unexpected text after the last element");
        }
        return Optional.empty();
    }

    private EdnException wrong(String problem) {
        return in.position().error(problem);
    }

    /** Skips blanks, commas, comments and discarded values. */
    private void skip() throws IOException, EdnException {
        while (true) {
            int c = in.peek();
            if (c == ';') {
                while (in.peek() != '\n' && in.peek() != CharacterReader.END) {
                    in.take();
                }
            } else if (c == '#' && in.peekSecond() == '_') {
                in.take();
                in.take();
                value();
            } else if (c != CharacterReader.END && isBlank(c)) {
                in.take();
            } else {
                return;
            }
        }
    }

    private static boolean isBlank(int c) {
        return c == ',' || Character.isWhitespace(c);
    }

    /** Reads a value, which must be present. */
    private EdnValue value() throws IOException, EdnException {
        if (++depth > DEPTH_MAX) {
            throw wrong("values are nested deeper than " + DEPTH_MAX);
        }
        skip();
        if (++parts > PARTS_MAX) {
            throw wrong("a value has more than " + PARTS_MAX + " parts");
        }
        var value = switch (in.peek()) {
            case CharacterReader.END -> throw wrong("the text ends where a value is expected");
            case '(' -> new EdnValue.Listing(elements(')'));
            case '[' -> new EdnValue.Vector(elements(']'));
            case '{' -> map();
            case '"' -> new EdnValue.Text(string());
            case '#' -> dispatch();
            case ')', ']', '}' -> throw wrong("unexpected " + (char) in.peek());
            case '\\' -> character();
            default -> atom();
        };
        depth--;
        return value;
    }

    private List<EdnValue> elements(char close) throws IOException, EdnException {
        var start = in.position();
        char open = (char) in.take();
        var elements = new ArrayList<EdnValue>();
        for (skip(); in.peek() != close; skip()) {
            if (in.peek() == CharacterReader.END) {
                throw start.error(open + " is never closed");
            }
            elements.add(value());
        }
        in.take();
        return elements;
    }

    private EdnValue map() throws IOException, EdnException {
        var start = in.position();
        var elements = elements('}');
        if (elements.size() % 2 != 0) {
            throw start.error("a map has a key without a value");
        }
        var entries = new LinkedHashMap<EdnValue, EdnValue>();
        for (int i = 0; i < elements.size(); i += 2) {
            if (entries.put(elements.get(i), elements.get(i + 1)) != null) {
                throw start.error("a map has a key twice");
            }
        }
        return new EdnValue.MapOf(entries);
    }

    /** Reads a form that begins with a hash sign and is not a discard. */
    private EdnValue dispatch() throws IOException, EdnException {
        var start = in.position();
        in.take();
        if (in.peek() == '{') {
            var elements = elements('}');
            var set = new LinkedHashSet<>(elements);
            if (set.size() < elements.size()) {
                throw start.error("a set has an element twice");
            }
            return new EdnValue.SetOf(set);
        }
        if (in.peek() == '#') {
            return EdnAtoms.symbolic("#" + token()).orElseThrow(() -> start.error("expected ##Inf, ##-Inf or ##NaN"));
        }
        String tag = token();
        if (!EdnAtoms.isTag(tag)) {
            throw start.error("expected a tag, a set or #_ after #");
        }
        return new EdnValue.Tagged(tag, value());
    }

    private EdnValue atom() throws IOException, EdnException {
        var start = in.position();
        String token = token();
        return EdnAtoms.of(token)
                .orElseThrow(() -> start.error(
                        "\"" + Phrases.abridged(token, SHOWN_MAX) + "\" is not a number, keyword or symbol"));
    }

    /** Reads up to the next whitespace or delimiter. */
    private String token() throws IOException, EdnException {
        var token = new StringBuilder();
        while (in.peek() != CharacterReader.END && !isBlank(in.peek()) && DELIMITERS.indexOf(in.peek()) < 0) {
            append(token, (char) in.take());
        }
        return token.toString();
    }

    private void append(StringBuilder token, char c) throws EdnException {
        if (token.length() == TOKEN_MAX) {
            throw wrong("a string or a word is longer than " + TOKEN_MAX + " characters");
        }
        token.append(c);
    }

    private EdnValue character() throws IOException, EdnException {
        var start = in.position();
        in.take();
        if (in.peek() == CharacterReader.END || Character.isWhitespace(in.peek())) {
            throw start.error("a backslash without a character");
        }
        // The first one may be a bracket.
        String name = (char) in.take() + token();
        return EdnStringEscapes.named(name)
                .map(EdnValue.Char::new)
                .orElseThrow(() -> start.error("\"\\" + Phrases.abridged(name, SHOWN_MAX) + "\" is not a character"));
    }

    private String string() throws IOException, EdnException {
        var start = in.position();
        in.take();
        var text = new StringBuilder();
        while (true) {
            int c = in.take();
            if (c == '"') {
                return text.toString();
            }
            if (c == CharacterReader.END) {
                throw start.error("a string is never closed");
            }
            append(text, c == '\\' ? escape() : (char) c);
        }
    }

    private char escape() throws IOException, EdnException {
        int c = in.take();
        if (c == 'u') {
            var name = new StringBuilder("u");
            for (int i = 0; i < 4 && Character.digit(in.peek(), 16) >= 0; i++) {
                name.append((char) in.take());
            }
            if (name.length() == 5) {
                return EdnStringEscapes.named(name.toString()).orElseThrow(() -> wrong("a string has a bad \\u"));
            }
        }
        return EdnStringEscapes.escaped((char) c)
                .orElseThrow(() ->
                        wrong("invalid escape in a string; expected \\ \" n r t f b, or u and four hexadecimal digits,"
                                + " after the backslash"));
    }
}
