package dev.gyre.core.config;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A word of a command line, read as a flag with the value that it would have.
 *
 * @param name the word up to its first equals sign
 * @param attached the rest of a word of the form {@code --flag=value}
 * @param next the following word, unless that is a flag itself
 */
public record Argument(String name, Optional<String> attached, Optional<String> next) {
    /** Returns each word as an argument, values included. */
    static List<Argument> all(List<String> words) {
        return IntStream.range(0, words.size())
                .mapToObj(index -> at(words, index))
                .toList();
    }

    public static Argument at(List<String> words, int index) {
        var word = words.get(index);
        int equals = word.indexOf('=');
        if (equals > 0) {
            return new Argument(word.substring(0, equals), Optional.of(word.substring(equals + 1)), Optional.empty());
        }
        boolean hasNext = index + 1 < words.size() && !words.get(index + 1).startsWith("--");
        return new Argument(word, Optional.empty(), hasNext ? Optional.of(words.get(index + 1)) : Optional.empty());
    }

    /** Returns the value, for a flag that takes one. */
    public Optional<String> value() {
        return attached.or(() -> next);
    }

    /** Returns the value as {@code flag} would take it; a switch without a value is {@code true}. */
    public Optional<String> valueFor(Setting flag) {
        return flag.form() == Form.SWITCH ? Optional.of(attached.orElse("true")) : value();
    }

    /** Returns whether the value has the form that {@code flag} takes. */
    public boolean fits(Setting flag) {
        return valueFor(flag).filter(flag.form()::fits).isPresent();
    }

    /** Returns how many words this argument occupies as {@code flag}. */
    public int wordsAs(Setting flag) {
        return flag.form() != Form.SWITCH && next.isPresent() ? 2 : 1;
    }

    /** Returns whether the word begins with a hyphen, or with a dash that a word processor made of two. */
    public boolean isDashed() {
        return !name.isEmpty() && Character.getType(name.charAt(0)) == Character.DASH_PUNCTUATION;
    }
}
