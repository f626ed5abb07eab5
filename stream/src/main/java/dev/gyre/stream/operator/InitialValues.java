package dev.gyre.stream.operator;

import dev.gyre.stream.codec.Copies;
import dev.gyre.stream.codec.Types;
import java.util.function.Supplier;

/**
 * Supplies the initial value of a fold to each key without sharing a mutable object between keys. It is thread-safe
 * once the graph has been built.
 */
public final class InitialValues implements Supplier<Object> {
    private final String name;
    private Object initial;
    private Types types = Types.builtIn();
    private boolean isImmutable;

    /**
     * Creates a supplier of copies of {@code initial}, or of {@code initial} itself if it is immutable.
     *
     * @param name the name of the fold, for the error message
     */
    public InitialValues(String name, Object initial) {
        this.name = name;
        this.initial = Copies.of(initial).orElse(initial); // the caller may modify its object later
    }

    /**
     * Sets the types by which the value is copied. This must be called before {@link #get}.
     *
     * @throws IllegalArgumentException if the value is mutable and cannot be copied
     */
    @SuppressWarnings("ReferenceEquality") // only an immutable value is its own copy
    public void useTypes(Types jobTypes) {
        types = jobTypes;
        var copy = get();
        isImmutable = copy == initial;
        initial = copy;
    }

    @Override
    public Object get() {
        return isImmutable ? initial : Copies.of(initial, types).orElseThrow(this::cannotBeCopied);
    }

    private IllegalArgumentException cannotBeCopied() {
        return new IllegalArgumentException("the initial value of \"" + name + "\" is a "
                + initial.getClass().getTypeName()
                + ", which is mutable and cannot be copied, so all keys would share one object. Use foldFrom(\"" + name
                + "\", () -> …, function), which creates a value for each key, or register the class or a codec for it"
                + " with flow.types(…)");
    }
}
