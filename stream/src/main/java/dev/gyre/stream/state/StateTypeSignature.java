package dev.gyre.stream.state;

import dev.gyre.stream.codec.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The types of an operator's keys and state, with their type arguments, by their serialized names. A snapshot stores
 * this beside the state, and a {@link TypeCheck} compares it with the program that resumes from the snapshot.
 *
 * <p>The stored form is a map in which each fact is a key of its own, so that the maps of several workers can be merged.
 * Snapshots before format 9 have only the outermost types, and those of format 1 have no signature.
 */
public final class StateTypeSignature {
    private static final String KEYS = "key ";
    private static final String STATES = "state ";
    private static final String INITIAL_VALUES = "first ";
    private static final String KEY_RECORDS = "record ";
    private static final String DETAILED = "detailed";
    private static final String CONFIRMED = "confirmed";

    /** Joins the two types of a sub-key in a signature that is not detailed. */
    private static final String AND = " and ";

    /** The types of keys whose hash no allowed change affects, among those that keys commonly have. */
    private static final List<String> SCALARS =
            List.of("Long", "String", "Integer", "Short", "Byte", "Character", "Boolean", "Double", "Float", "UUID");

    private final TypeTree keys;
    private final TypeTree states;
    private final TypeTree initialValues;
    /** The number of components of each record that is a key or a part of one. */
    private final SortedMap<String, Integer> keyRecords;

    private final boolean isDetailed;
    private final boolean isConfirmed;

    private StateTypeSignature(
            TypeTree keys,
            TypeTree states,
            TypeTree initialValues,
            SortedMap<String, Integer> keyRecords,
            boolean isDetailed,
            boolean isConfirmed) {
        this.keys = keys;
        this.states = states;
        this.initialValues = initialValues;
        this.keyRecords = keyRecords;
        this.isDetailed = isDetailed;
        this.isConfirmed = isConfirmed;
    }

    /**
     * Returns the signature of what an operator has observed.
     *
     * @param isConfirmed see {@link #isConfirmed()}
     */
    public static StateTypeSignature of(
            ObservedTypes keys, ObservedTypes states, ObservedTypes initialValues, boolean isConfirmed, Types types) {
        return new StateTypeSignature(
                keys.tree(types),
                states.tree(types),
                initialValues.tree(types),
                keys.records(types),
                true,
                isConfirmed);
    }

    /**
     * Reads a signature from the merged {@linkplain #toMap maps} of all workers. Other entries of the map are ignored.
     */
    public static StateTypeSignature of(Map<String, Object> stored) {
        boolean isDetailed = stored.containsKey(DETAILED);
        var keys = new TypeTree();
        var states = new TypeTree();
        var initialValues = new TypeTree();
        var keyRecords = new TreeMap<String, Integer>();
        stored.forEach((fact, value) -> {
            if (fact.startsWith(KEYS) && !isDetailed) {
                addJoined(keys, fact.substring(KEYS.length()));
            } else if (fact.startsWith(KEYS)) {
                keys.addPath(fact.substring(KEYS.length()));
            } else if (fact.startsWith(STATES)) {
                states.addPath(fact.substring(STATES.length()));
            } else if (fact.startsWith(INITIAL_VALUES)) {
                initialValues.addPath(fact.substring(INITIAL_VALUES.length()));
            } else if (fact.startsWith(KEY_RECORDS) && value instanceof Integer components) {
                keyRecords.put(fact.substring(KEY_RECORDS.length()), components);
            }
        });
        return new StateTypeSignature(
                keys, states, initialValues, keyRecords, isDetailed, stored.containsKey(CONFIRMED));
    }

    private static void addJoined(TypeTree tree, String name) {
        int and = name.lastIndexOf(AND);
        if (and < 0) {
            tree.add(name);
        } else {
            addJoined(tree.add(TypeTree.SUB_KEY, TypeTree.OUTER), name.substring(0, and));
            tree.add(TypeTree.SUB_KEY, TypeTree.INNER).add(name.substring(and + AND.length()));
        }
    }

    /** Returns this signature with the types of the keys and the state of an earlier one added. */
    public StateTypeSignature including(StateTypeSignature earlier) {
        var records = new TreeMap<>(earlier.keyRecords);
        records.putAll(keyRecords);
        return new StateTypeSignature(
                keys.union(earlier.keys),
                states.union(earlier.states),
                initialValues,
                records,
                isDetailed,
                isConfirmed);
    }

    /** Returns the stored form. */
    public Map<String, Object> toMap() {
        var map = new TreeMap<String, Object>();
        keys.paths().forEach(path -> map.put(KEYS + path, true));
        states.paths().forEach(path -> map.put(STATES + path, true));
        initialValues.paths().forEach(path -> map.put(INITIAL_VALUES + path, true));
        keyRecords.forEach((name, components) -> map.put(KEY_RECORDS + name, components));
        if (isDetailed) {
            map.put(DETAILED, true);
        }
        if (isConfirmed) {
            map.put(CONFIRMED, true);
        }
        return map;
    }

    /** Returns the names of the outermost types of the keys. */
    public SortedSet<String> keys() {
        return keys.names();
    }

    TypeTree keyTree() {
        return keys;
    }

    TypeTree stateTree() {
        return states;
    }

    TypeTree initialValueTree() {
        return initialValues;
    }

    /** Returns the types of the keys for a reader, such as {@code List<String, Integer>}; empty if there are none. */
    public String describeKeys() {
        return keys.toString();
    }

    /** Returns the types of the state for a reader, such as {@code Set<Long>}; empty if they are unknown. */
    public String describeStates() {
        return states.toString();
    }

    /** Returns the names of all types in keys and state, at any depth. */
    public SortedSet<String> typeNames() {
        var names = new TreeSet<String>();
        keys.collectNames(names);
        states.collectNames(names);
        return names;
    }

    /** Returns whether no key has been observed. */
    public boolean isEmpty() {
        return keys.isEmpty();
    }

    /**
     * Returns whether the program that wrote the snapshot has produced keys of these types itself. Otherwise it has only
     * carried over the state of another program, and has yet to be checked against it.
     */
    public boolean isConfirmed() {
        return isConfirmed;
    }

    /** Returns whether keys or state contain an unregistered class, which is recorded under its full name. */
    public boolean hasUnregistered(Class<?> type) {
        return typeNames().contains(type.getTypeName());
    }

    /**
     * Describes the records in keys that have another number of components in {@code types}. If there are any, the
     * hashes of keys have changed.
     */
    public List<String> changedKeyRecords(Types types) {
        var changes = new ArrayList<String>();
        var shapes = types.shapes();
        keyRecords.forEach((name, stored) -> {
            var shape = shapes.get(name);
            if (shape != null && shape.members().size() != stored) {
                changes.add(name + " had " + stored + (stored == 1 ? " component" : " components") + " and has "
                        + shape.members().size());
            }
        });
        return changes;
    }

    /** Returns whether only the keys themselves can show whether their hashes have changed. */
    public boolean hidesChangedHashes() {
        return !isDetailed && (keys.isEmpty() || !SCALARS.containsAll(keys.names()));
    }

    /** Returns the advice that ends every message about state that does not fit the program. */
    public static String advice(String operator) {
        return "change the type back, or rename the operator and drop the old state with flow.dropState(\"" + operator
                + "\"), or start in a new folder";
    }
}
