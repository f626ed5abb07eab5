package dev.gyre.core.checker.elle;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * What both checkers are told.
 *
 * @param models what should hold, at least one
 * @param dependenciesMax the most dependencies to look at, at least 1
 */
record CheckerSettings(Set<ConsistencyModel> models, int dependenciesMax) {
    CheckerSettings {
        if (models.isEmpty()) {
            throw new IllegalArgumentException("name at least one consistency model, such as serializable");
        }
        if (dependenciesMax < 1) {
            throw new IllegalArgumentException(
                    "the most dependencies to look at is at least 1, not " + dependenciesMax);
        }
        models = Collections.unmodifiableSet(EnumSet.copyOf(models));
    }
}
