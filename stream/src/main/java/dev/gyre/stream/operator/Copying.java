package dev.gyre.stream.operator;

import dev.gyre.stream.codec.Types;

/**
 * A function that copies values. It is created while the graph is built, when the job's codecs may not have been
 * registered yet, and so is given the types when its operator is created.
 */
public interface Copying {
    /** Returns a function of the same class that copies values by {@code types}. */
    Object withTypes(Types types);

    /** Returns {@code function} with the given types if it copies values, and otherwise as it is. */
    static Object bind(Object function, Types types) {
        return function instanceof Copying copying ? copying.withTypes(types) : function;
    }
}
