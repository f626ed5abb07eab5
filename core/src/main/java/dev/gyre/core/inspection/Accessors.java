package dev.gyre.core.inspection;

import dev.gyre.core.types.ClassCache;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Recognizes the getters, setters and constructors that only pass the values of fields on, by their class files. */
public final class Accessors {
    private static final ClassCache<Map<String, List<String>>> FIELDS = new ClassCache<>() {
        @Override
        protected Map<String, List<String>> computeValue(Class<?> type) {
            // Without a class file, any method may do anything.
            return ClassFile.of(type, type.getName()).map(ClassFile::accessors).orElse(Collections.emptyMap());
        }
    };

    private Accessors() {}

    /** Returns whether a method certainly does nothing but return this field, or assign its parameters to these, in order. */
    public static boolean onlyAccesses(Executable code, List<String> fields) {
        var signature = code instanceof Method method
                ? method.getName() + descriptor(method.getReturnType(), code)
                : "<init>" + descriptor(void.class, code);
        return fields.equals(FIELDS.get(code.getDeclaringClass()).get(signature));
    }

    /** Returns, for each parameter of a constructor, the field to which it is assigned directly, if there is one. */
    public static List<Optional<String>> assignedFields(Constructor<?> constructor) {
        var type = constructor.getDeclaringClass();
        var bySlot = ClassFile.of(type, type.getName())
                .map(file -> file.assignments().get("<init>" + descriptor(void.class, constructor)))
                .orElse(Collections.emptyMap());
        var fields = new ArrayList<Optional<String>>();
        int slot = 1;
        for (var parameter : constructor.getParameterTypes()) {
            fields.add(Optional.ofNullable(bySlot.get(slot)));
            slot += parameter == long.class || parameter == double.class ? 2 : 1;
        }
        return fields;
    }

    private static String descriptor(Class<?> result, Executable code) {
        return MethodType.methodType(result, code.getParameterTypes()).toMethodDescriptorString();
    }
}
