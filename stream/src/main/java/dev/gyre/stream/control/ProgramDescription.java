package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Internal. The description of the program that a node runs. Workers exchange records only if their programs have the
 * same fingerprint. The facts only serve to explain a difference, so they may be abridged.
 *
 * @param groups the number of key groups
 * @param fingerprint a hash of all facts
 * @param facts the first facts, with long values abbreviated
 * @hidden
 */
@Internal
public record ProgramDescription(int groups, String fingerprint, List<Fact> facts) {
    /** The most facts that are kept. With {@link #MAX_VALUE_CHARS}, this keeps a log entry far below its size limit. */
    private static final int MAX_FACTS = 400;

    private static final int MAX_VALUE_CHARS = 240;

    /**
     * One property of a program.
     *
     * @param topic what is described, such as "the number of key groups"
     * @param value its value in this program
     * @hidden
     */
    @Internal
    public record Fact(String topic, String value) {}

    /** Creates a description with an unmodifiable copy of {@code facts}. */
    public ProgramDescription {
        facts = List.copyOf(facts);
    }

    /**
     * Describes a program.
     *
     * @param facts the values by topic, in an order that is the same for equal programs
     */
    public static ProgramDescription of(int groups, SequencedMap<String, String> facts) {
        var text = new StringBuilder().append(groups);
        facts.forEach(
                (topic, value) -> text.append('\0').append(topic).append('\0').append(value));
        var kept = facts.entrySet().stream()
                .limit(MAX_FACTS)
                .map(fact -> new Fact(fact.getKey(), abbreviated(fact.getValue())))
                .toList();
        return new ProgramDescription(groups, hash(text.toString()), kept);
    }

    /** Ends a long value with its hash, so that different values stay different. */
    private static String abbreviated(String value) {
        return value.length() <= MAX_VALUE_CHARS
                ? value
                : value.substring(0, value.offsetByCodePoints(MAX_VALUE_CHARS, -1)) + "… (" + hash(value) + ")";
    }

    private static String hash(String text) {
        try {
            var hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, 12);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }

    /** Returns the first difference between this program and the job's {@code expected} one, in words. */
    public String differenceFrom(ProgramDescription expected) {
        if (groups != expected.groups) {
            return difference("the number of key groups", groups, expected.groups);
        }
        for (var fact : facts) {
            var other = expected.value(fact.topic);
            if (!other.equals(Optional.of(fact.value))) {
                return difference(fact.topic, fact.value, other.orElse("absent"));
            }
        }
        return expected.facts.stream()
                .filter(fact -> value(fact.topic).isEmpty())
                .findFirst()
                .map(fact -> difference(fact.topic, "absent", fact.value))
                .orElseGet(() -> difference("the fingerprint", fingerprint, expected.fingerprint));
    }

    private Optional<String> value(String topic) {
        return facts.stream()
                .filter(fact -> fact.topic.equals(topic))
                .findFirst()
                .map(Fact::value);
    }

    private static String difference(String topic, Object actual, Object expected) {
        return topic + " is " + actual + " there, but " + expected + " in the job";
    }

    @Override
    public String toString() {
        return "program " + fingerprint;
    }
}
