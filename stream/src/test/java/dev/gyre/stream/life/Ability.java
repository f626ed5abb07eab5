package dev.gyre.stream.life;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The optional features of a simulated job history. Each can be disabled, so that a bug in one does not hide others.
 */
enum Ability {
    /** Resuming a completed job with new input. */
    READS_ON,
    /** Windows over the input that is read after such a resumption. */
    WINDOWS_READ_ON,
    /** States that are larger than an item of a link. */
    LARGE_STATES,
    /** Records that are larger than an item of a link. */
    LARGE_RECORDS,
    /** Restarts with more or fewer nodes than before. */
    OTHER_NODES,
    /** Changes of the program, in two of three lives. */
    CHANGES;

    /**
     * The features that the engine lacks, each with a comment on what is missing. {@code -Djoblife.abilities=all}
     * enables them too.
     */
    static final Set<Ability> NOT_YET = Collections.unmodifiableSet(EnumSet.noneOf(Ability.class));

    /** Returns the features that the system property names, or by default all supported ones. */
    static Set<Ability> chosen() {
        var named = System.getProperty("joblife.abilities", "");
        if (named.equals("all")) {
            return EnumSet.allOf(Ability.class);
        }
        var chosen = EnumSet.noneOf(Ability.class);
        for (var ability : values()) {
            boolean isNamed = Set.of(named.split(",")).contains(ability.name());
            if (named.isEmpty() ? !NOT_YET.contains(ability) : isNamed) {
                chosen.add(ability);
            }
        }
        return chosen;
    }

    /** Returns the {@linkplain #chosen chosen} features without {@link #CHANGES}. */
    static Set<Ability> withoutChanges() {
        var chosen = chosen();
        chosen.remove(CHANGES);
        return chosen;
    }
}
