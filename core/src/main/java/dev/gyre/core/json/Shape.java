package dev.gyre.core.json;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The information that is needed to restore a value beyond its JSON and its declared type. Shapes form a sparse tree
 * that parallels the JSON: wherever Jackson restores a value exactly by itself, the shape is {@link #PLAIN} and is
 * omitted. This record is a stored format.
 *
 * @param kind a {@link Container}, a {@link Wrapper}, a class or prototype of the {@link Catalog}, or {@link #NULL}'s
 * @param comparator a comparator of the {@link Catalog}
 * @param capacity the size of a hash table
 * @param id the same number at every reference to one mutable object
 * @param json the value of a field that Jackson does not carry
 * @param content the value in a wrapper
 * @param components the components of a record, by their names in JSON
 * @param fields the fields of any other object, by {@link Members.Member#key}
 * @param items the elements of a collection or the values of a map, in order
 */
record Shape(
        @Nullable String kind,
        @Nullable String comparator,
        @Nullable Integer capacity,
        @Nullable Integer id,
        @Nullable CarriedJson json,
        @Nullable Shape content,
        @Nullable SortedMap<String, Shape> components,
        @Nullable SortedMap<String, Shape> fields,
        @Nullable List<Run> items) {
    /** The field of a snapshot that holds its shape. No component of a record can have this name. */
    static final String FIELD = "@shape";

    static final Shape PLAIN = ofKind(null);

    /** A null where Jackson would put an empty {@code Optional}, a {@code NullNode} or a field's initial value. */
    static final Shape NULL = ofKind("null");

    /** Consecutive items of one shape. */
    record Run(int count, Shape shape) {}

    static Shape ofKind(@Nullable String kind) {
        return new Shape(kind, null, null, null, null, null, null, null, null);
    }

    static Shape ofWrapper(String kind, Shape content) {
        return new Shape(kind, null, null, null, null, content.isPlain() ? null : content, null, null, null);
    }

    static Shape ofContainer(String kind, @Nullable String comparator, @Nullable Integer capacity, List<Run> items) {
        return new Shape(kind, comparator, capacity, null, null, null, null, null, items.isEmpty() ? null : items);
    }

    static Shape ofRecord(@Nullable String kind, SortedMap<String, Shape> components) {
        return new Shape(kind, null, null, null, null, null, components.isEmpty() ? null : components, null, null);
    }

    static Shape ofObject(@Nullable String kind, SortedMap<String, Shape> fields) {
        return new Shape(kind, null, null, null, null, null, null, fields.isEmpty() ? null : fields, null);
    }

    Shape withId(int newId) {
        return new Shape(kind, comparator, capacity, newId, json, content, components, fields, items);
    }

    Shape withJson(CarriedJson newJson) {
        return new Shape(kind, comparator, capacity, id, newJson, content, components, fields, items);
    }

    boolean isPlain() {
        return equals(PLAIN);
    }

    boolean isNull() {
        return "null".equals(kind);
    }

    /** Returns the shape of a record's component or an object's field. */
    Shape member(String key) {
        var members = components != null ? components : fields;
        return members == null ? PLAIN : members.getOrDefault(key, PLAIN);
    }

    /** Returns this shape with each member under the name that its field has in the present program. */
    Shape withPresentNames(Members members) {
        var stored = components != null ? components : fields;
        if (stored == null
                || members.all().stream().allMatch(member -> member.aliases().isEmpty())) {
            return this;
        }
        var renamed = new TreeMap<String, Shape>();
        stored.forEach((name, shape) -> {
            var member = members.storedAs(name);
            renamed.put(member == null ? name : member.key(), shape);
        });
        return components != null ? ofRecord(kind, renamed) : ofObject(kind, renamed);
    }

    /**
     * Returns the part of an initial state's shape that holds for all later states. The components of a record are
     * final, so the class and comparator of a collection that is reached through records alone never change.
     */
    Shape invariant() {
        if (components != null) {
            var fixed = new TreeMap<String, Shape>();
            components.forEach((name, shape) -> {
                var invariant = shape.invariant();
                if (!invariant.isPlain()) {
                    fixed.put(name, invariant);
                }
            });
            return ofRecord(kind, fixed);
        }
        if (kind != null && content != null && !kind.equals(Wrapper.REFERENCE.name())) {
            return ofWrapper(kind, content.invariant());
        }
        return kind == null ? PLAIN : ofContainer(kind, comparator, null, List.of());
    }
}
