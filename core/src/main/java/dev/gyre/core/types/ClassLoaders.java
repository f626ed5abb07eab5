package dev.gyre.core.types;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The lifetimes of class loaders, as far as they follow from their parents. */
public final class ClassLoaders {
    private ClassLoaders() {}

    /** Returns whether a class may be unloaded, because its loader is neither the system class loader nor an ancestor of it. */
    public static boolean isUnloadable(Class<?> type) {
        var loader = type.getClassLoader();
        return loader != null
                && !withAncestors(ClassLoader.getSystemClassLoader()).contains(loader);
    }

    /** Returns the loaders, other than its own and the bootstrap loader, that are not collected before a class is unloaded. */
    static Set<ClassLoader> outliving(Class<?> type) {
        var loaders = withAncestors(ClassLoader.getSystemClassLoader());
        var own = type.getClassLoader();
        if (own != null) {
            loaders.addAll(withAncestors(own));
            loaders.remove(own);
        }
        return loaders;
    }

    private static Set<ClassLoader> withAncestors(@Nullable ClassLoader first) {
        Set<ClassLoader> loaders = Collections.newSetFromMap(new IdentityHashMap<>());
        for (var loader = first; loader != null; loader = loader.getParent()) {
            loaders.add(loader);
        }
        return loaders;
    }
}
