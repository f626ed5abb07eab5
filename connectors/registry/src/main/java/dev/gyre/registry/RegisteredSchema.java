package dev.gyre.registry;

import java.util.List;
import java.util.Map;

/**
 * A schema as the registry has it.
 *
 * @param language the registry's name of its language, such as {@code AVRO}
 * @param references the texts of the schemas that it needs, by the names that refer to them. Each follows those that it needs
 */
record RegisteredSchema(int id, String language, String text, Map<String, String> references, List<Rule> rules) {
    private static final int NO_ID = -1;

    /** Returns a schema of the program, which is checked before the registry gets it. */
    static RegisteredSchema proposed(String language, String text) {
        return new RegisteredSchema(NO_ID, language, text, Map.of(), List.of());
    }

    boolean isProposed() {
        return id == NO_ID;
    }
}
