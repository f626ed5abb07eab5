package dev.gyre.registry;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;

/**
 * An enabled rule of a schema's data contract, such as the encryption of a field. Gyre carries out no rules.
 *
 * @param mode when Confluent's clients run it
 */
record Rule(String name, String type, String mode) {
    /** The occasions for rules, each with the modes that do not apply to it. An unknown mode thus applies to all. */
    enum Occasion {
        READING("WRITE", "UPGRADE", "DOWNGRADE", "UPDOWN"),
        WRITING("READ", "UPGRADE", "DOWNGRADE", "UPDOWN"),
        MIGRATION("READ", "WRITE", "WRITEREAD");

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
        private final List<String> otherModes;

        Occasion(String... otherModes) {
            this.otherModes = List.of(otherModes);
        }
    }

    /** Returns the rules in a registry's description of a schema. */
    static List<Rule> allOf(JsonNode schema) {
        var rules = new ArrayList<Rule>();
        for (var phase : schema.path("ruleSet")) {
            for (var rule : phase) {
                if (!rule.path("disabled").asBoolean()) {
                    rules.add(new Rule(
                            rule.path("name").asText(),
                            rule.path("type").asText(),
                            rule.path("mode").asText()));
                }
            }
        }
        return rules;
    }

    boolean appliesTo(Occasion occasion) {
        return !occasion.otherModes.contains(mode);
    }
}
