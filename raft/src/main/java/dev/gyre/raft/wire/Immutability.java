package dev.gyre.raft.wire;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Decides from a class alone whether its instances, and everything they refer to, can never change. */
final class Immutability {
    private static final List<Class<?>> VALUES = List.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class);

    private static final ClassValue<Boolean> IS_DEEP = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isDeep(type, new ArrayList<>());
        }
    };

    private Immutability() {}

    static boolean isDeep(Class<?> type) {
        return IS_DEEP.get(type);
    }

    private static boolean isDeep(Class<?> type, List<Class<?>> visited) {
        if (type.isPrimitive() || type.isEnum() || VALUES.contains(type) || visited.contains(type)) {
            return true;
        }
        visited.add(type);
        if (type.isRecord()) {
            return Arrays.stream(type.getRecordComponents())
                    .allMatch(component -> isDeep(component.getType(), visited));
        }
        return type.isInterface()
                && type.isSealed()
                && Arrays.stream(type.getPermittedSubclasses()).allMatch(permitted -> isDeep(permitted, visited));
    }
}
