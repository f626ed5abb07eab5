package dev.gyre.core.health;

/**
 * A problem of a node, which needs an operator's attention.
 *
 * @param component the part of the node that has it, such as {@code disk}
 * @param text what is wrong, and what to do
 */
public record Finding(String component, Severity severity, String text) {
    @Override
    public String toString() {
        return component + ": " + text;
    }
}
