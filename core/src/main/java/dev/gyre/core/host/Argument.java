package dev.gyre.core.host;

import java.util.List;
import java.util.Optional;

/**
 * A word of a command line, read as a flag with the value that it would have.
 *
 * @param name the word up to its first equals sign
 * @param attached the rest of a word of the form {@code --flag=value}
 * @param next the following word, unless that is a flag itself
 */
record Argument(String name, Optional<String> attached, Optional<String> next) {
    static Argument at(List<String> words, int index) {
        var word = words.get(index);
        int equals = word.indexOf('=');
        if (equals > 0) {
            return new Argument(word.substring(0, equals), Optional.of(word.substring(equals + 1)), Optional.empty());
        }
        boolean hasNext = index + 1 < words.size() && !words.get(index + 1).startsWith("--");
        return new Argument(word, Optional.empty(), hasNext ? Optional.of(words.get(index + 1)) : Optional.empty());
    }

    /** Returns the value, for a flag that takes one. */
    Optional<String> value() {
        return attached.or(() -> next);
    }

    /** Returns the value as {@code flag} would take it; a switch without a value is {@code true}. */
    Optional<String> valueFor(HostFlag flag) {
        return flag.value() == HostFlag.Value.NONE ? Optional.of(attached.orElse("true")) : value();
    }

    /** Returns whether the value has the form that {@code flag} takes. */
    boolean fits(HostFlag flag) {
        return valueFor(flag).filter(flag.value()::fits).isPresent();
    }

    /** Returns how many words this argument occupies as {@code flag}. */
    int wordsAs(HostFlag flag) {
        return flag.value() != HostFlag.Value.NONE && next.isPresent() ? 2 : 1;
    }

    /** Returns whether the word begins with a hyphen, or with a dash that a word processor made of two. */
    boolean isDashed() {
        return !name.isEmpty() && Character.getType(name.charAt(0)) == Character.DASH_PUNCTUATION;
    }
}
