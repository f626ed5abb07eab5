package dev.gyre.stream.state;

import dev.gyre.stream.codec.Types;
import java.util.SortedSet;

/** The types that a snapshot has at one position of an operator's keys, or of the keys of one of its map states. */
public final class KeyTypes {
    /** The name of a {@link dev.gyre.stream.api.SubKey}. */
    public static final String SUB_KEY = TypeTree.SUB_KEY;

    /** The last position of a list that is distinguished from the earlier ones. */
    private static final int LAST_INDEX = 8;

    private final TypeTree tree;

    private KeyTypes(TypeTree tree) {
        this.tree = tree;
    }

    /** Returns the types of the operator's keys. */
    public static KeyTypes of(StateTypeSignature signature) {
        return new KeyTypes(signature.keyTree());
    }

    /** Returns the types of the keys of the operator's map state with this name. */
    public static KeyTypes ofMap(StateTypeSignature signature, String state) {
        return new KeyTypes(signature.stateTree().at(TypeTree.STATES, TypeTree.sortKeysOf(state)));
    }

    /** Returns the types of the starts of windows. */
    public static KeyTypes ofWindowStarts() {
        var starts = new TypeTree();
        starts.add("Long");
        return new KeyTypes(starts);
    }

    /** Returns the types of sub-keys that consist of these keys and the start of a window. */
    public KeyTypes withWindowStarts() {
        var subKeys = new TypeTree();
        tree.paths().forEach(subKeys.add(SUB_KEY, TypeTree.OUTER)::addPath);
        subKeys.add(SUB_KEY, TypeTree.INNER).add("Long");
        return new KeyTypes(subKeys);
    }

    /** Returns the {@linkplain Types#nameOf names} of the types; none if no key has had a value here. */
    public SortedSet<String> names() {
        return tree.names();
    }

    /** Returns the types of a record's component. */
    public KeyTypes component(String record, String name) {
        return new KeyTypes(tree.at(record, name));
    }

    /** Returns the types of an element of a list. */
    public KeyTypes element(int index) {
        var own = tree.at("List", TypeTree.index(Math.min(index, LAST_INDEX)));
        return new KeyTypes(own.isEmpty() ? tree.at("List", TypeTree.ELEMENT) : own);
    }

    /** Returns the types of the content of an {@code Optional}. */
    public KeyTypes content() {
        return new KeyTypes(tree.at("Optional", TypeTree.ELEMENT));
    }

    /** Returns whether each part of {@code key} has a stored type, or one that is {@linkplain Types#areAkin akin} to it. */
    public boolean admits(Object key, Types types) {
        var observed = ObservedTypes.ofKeys();
        observed.observe(key);
        return fits(observed.root(), tree, types);
    }

    private static boolean fits(ObservedTypes.Position observed, TypeTree stored, Types types) {
        return stored.isEmpty() || observed.occurrences().stream().allMatch(each -> fits(each, stored, types));
    }

    private static boolean fits(ObservedTypes.Occurrence type, TypeTree stored, Types types) {
        var name = type.name(types);
        if (!stored.names().contains(name)) {
            return stored.names().stream().anyMatch(other -> types.areAkin(other, type.sample()));
        }
        return type.parts().entrySet().stream()
                .allMatch(part -> fits(part.getValue(), stored.at(name, part.getKey()), types));
    }

    /** Returns the type of a key in the words of {@link #toString}. */
    public static String describe(Object key, Types types) {
        var observed = ObservedTypes.ofKeys();
        observed.observe(key);
        return observed.tree(types).toString();
    }

    /** Returns the types much as Java writes them. */
    @Override
    public String toString() {
        return tree.toString();
    }
}
