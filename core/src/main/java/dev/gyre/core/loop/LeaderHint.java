package dev.gyre.core.loop;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The beginning of a refusal that names the leader. It is a wire format and not a message: released clients parse it, and
 * {@code NetClient} lets services write it. Only the text after it may be reworded.
 */
public final class LeaderHint {
    private static final String MARK = " leads";
    private static final Pattern HINT = Pattern.compile("(\\S+)" + MARK + "\\b.*", Pattern.DOTALL);

    private LeaderHint() {}

    /** Returns the hint that names a leader. */
    public static String of(String leader) {
        return leader + MARK;
    }

    /** Returns the leader that a refusal names, if it begins with a hint. */
    public static Optional<String> leaderIn(String refusal) {
        var hint = HINT.matcher(refusal);
        return hint.matches() ? Optional.of(hint.group(1)) : Optional.empty();
    }
}
