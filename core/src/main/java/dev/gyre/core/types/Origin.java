package dev.gyre.core.types;

import java.util.List;
import java.util.Objects;

/** The author of a class. */
public enum Origin {
    JDK,
    GYRE,
    USER;

    /** A class in the topmost package of each part of Gyre that runs inside a node. */
    private static final List<String> MODULES = List.of(
            "dev.gyre.core.Service",
            "dev.gyre.maelstrom.simulate.UserService",
            "dev.gyre.raft.RaftService",
            "dev.gyre.replica.Replica",
            "dev.gyre.stream.LocalJob");

    private static final ClassCache<Origin> ORIGINS = new ClassCache<>() {
        @Override
        protected Origin computeValue(Class<?> type) {
            var loader = type.getClassLoader();
            if (loader == null || loader.equals(ClassLoader.getPlatformClassLoader())) {
                return JDK;
            }
            return MODULES.stream().anyMatch(member -> isInModuleOf(member, type)) ? GYRE : USER;
        }
    };

    /** Returns the author of a class. */
    public static Origin of(Class<?> type) {
        return ORIGINS.get(type);
    }

    /** Compares both package and location: tests share the packages of a module, and a fat jar shares its location. */
    private static boolean isInModuleOf(String member, Class<?> type) {
        if (!type.getName().startsWith(member.substring(0, member.lastIndexOf('.') + 1))) {
            return false;
        }
        try {
            var known = Class.forName(member, false, type.getClassLoader());
            return Objects.equals(
                    known.getProtectionDomain().getCodeSource(),
                    type.getProtectionDomain().getCodeSource());
        } catch (ClassNotFoundException absent) {
            return false;
        }
    }
}
