package dev.gyre.core.inspection;

import java.util.List;
import java.util.Map;

/**
 * The methods of a class and the members that they use. Names and descriptors have the JVM's internal form.
 *
 * @param supertypes the superclass, if there is one, and then the interfaces
 * @param methods the uses in each method, by its {@linkplain Member#signature signature}
 * @param accessors the fields of each method that only returns one, or only assigns its parameters to them in order
 */
record ClassFile(
        String name,
        String sourceFile,
        List<String> supertypes,
        Map<String, List<Use>> methods,
        Map<String, List<String>> accessors) {
    /** A method or a field. */
    record Member(String owner, String name, String descriptor) {
        String signature() {
            return name + descriptor;
        }
    }

    /**
     * A call, a read of a static field, or the creation of a lambda or method reference.
     *
     * @param line the source line, or 0 if it is not known
     * @param lambdaType the interface that the target implements, or an empty string for a direct use
     */
    record Use(Member target, int line, String lambdaType) {}
}
