package dev.gyre.registry;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.formats.mapping.DataType;
import dev.gyre.formats.mapping.Layout;
import dev.gyre.formats.mapping.Mapping;
import dev.gyre.formats.mapping.SchemaMismatch;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/**
 * The planner for messages that each hold one value of a Java type. A single record may be named differently from its schema, unless the
 * program asks otherwise, or the schema has another message with the record's name.
 */
final class ValuePlanner implements SchemaLanguage.Planner {
    private static final Logger log = SafeLogger.of(ValuePlanner.class);

    private final DataType type;
    private final boolean matchesNames;
    private final Set<String> namesRead = new TreeSet<>();

    ValuePlanner(DataType type, boolean matchesNames) {
        this.type = type;
        this.matchesNames = matchesNames;
    }

    @Override
    public UnaryOperator<Object> plan(Layout message, List<String> alternatives) {
        if (!(type instanceof DataType.Struct record)) {
            return Mapping.reader(type, message);
        }
        if (matchesNames || alternatives.stream().anyMatch(record::isNamed)) {
            return Mapping.reader(DataType.Variants.of(record), message);
        }
        var plan = planFields(record, message);
        var names = message.typeNames();
        if (!names.isEmpty() && namesRead.add(Mapping.unqualified(names.getFirst())) && namesRead.size() > 1) {
            log.warn(
                    "Messages of the types {} are all read as {}. If they are different events, use a sealed interface, or call matchingNames()",
                    namesRead,
                    record.name());
        }
        return plan;
    }

    private static UnaryOperator<Object> planFields(DataType.Struct record, Layout message) {
        try {
            return Mapping.reader(record, message);
        } catch (SchemaMismatch e) {
            throw DebeziumPlanner.isEvent(message)
                    ? new SchemaMismatch(
                            e.getMessage()
                                    + ". To read the rows in Debezium's events, use changeDeserializer() instead",
                            e)
                    : e;
        }
    }
}
