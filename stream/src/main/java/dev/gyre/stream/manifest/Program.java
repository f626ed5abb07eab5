package dev.gyre.stream.manifest;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The running program, as far as it decides whether a snapshot can be restored.
 *
 * @param manifest what its own snapshots store
 * @param parameters the parameters of each operator in the manifest, with their rules
 * @param dropped the names whose stored state it discards
 * @param accepted the changes that it declares to be harmless
 * @param queryable the names of the operators whose state clients may query
 */
public record Program(
        Manifest manifest,
        Map<String, List<Declaration.Parameter>> parameters,
        Set<String> dropped,
        Set<AcceptedChange> accepted,
        Set<String> queryable) {
    /** The permission to resume from state that was stored while a property had the value {@code stored}. */
    public record AcceptedChange(String operator, String property, String stored) {}

    /** Copies the collections. */
    public Program {
        parameters = Map.copyOf(parameters);
        dropped = Set.copyOf(dropped);
        accepted = Set.copyOf(accepted);
        queryable = Set.copyOf(queryable);
    }
}
