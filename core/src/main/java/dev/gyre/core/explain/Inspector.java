package dev.gyre.core.explain;

import java.util.Map;
import java.util.function.Supplier;

/** The simulation hooks of a node, as far as Gyre's own components use them to describe themselves in reports. */
public interface Inspector {
    /**
     * Shows a summary among the fields of the node, in place of the internals of a Raft group.
     *
     * @param summary returns values by name, in a fixed order: at least {@code role}, {@code term}, {@code lastIndex}
     *     and {@code commitIndex}, or none while the group is not running. It is called after each step of a recorded
     *     run, and must have no side effects
     */
    void show(String name, Supplier<Map<String, Object>> summary);
}
