package dev.gyre.stream.life;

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

    static Set<Ability> all() {
        return EnumSet.allOf(Ability.class);
    }

    static Set<Ability> withoutChanges() {
        return EnumSet.complementOf(EnumSet.of(CHANGES));
    }
}
