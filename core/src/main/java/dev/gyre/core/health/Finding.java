package dev.gyre.core.health;

import dev.gyre.core.Problem;

/**
 * A problem of a node, with its place and its consequence.
 *
 * @param component the part of the node that has it, such as {@code disk}
 */
public record Finding(String component, Severity severity, Problem problem) {
    public String code() {
        return problem.code();
    }

    public String text() {
        return problem.text();
    }

    /** Returns the problem with the component in front of its text. */
    public Problem qualified() {
        return problem.prefixed(component + ": ");
    }

    @Override
    public String toString() {
        return qualified().toString();
    }
}
