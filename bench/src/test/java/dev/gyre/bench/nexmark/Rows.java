package dev.gyre.bench.nexmark;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Converts records to the flat rows of SQL. */
final class Rows {
    static final String SEPARATOR = "|";

    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    private Rows() {}

    /** Returns the components of a record, with those of nested records in their place. */
    static List<Object> columns(Object value) {
        if (!(value instanceof Record)) {
            return List.of(value);
        }
        var columns = new ArrayList<>();
        for (var component : COMPONENTS.get(value.getClass())) {
            try {
                columns.addAll(columns(component.getAccessor().invoke(value)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException("cannot read " + component + " of " + value, e);
            }
        }
        return columns;
    }

    static String text(Object row) {
        return columns(row).stream().map(Object::toString).collect(Collectors.joining(SEPARATOR));
    }
}
