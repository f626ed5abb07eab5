package dev.gyre.stream.types;

import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.ClassModel;
import dev.gyre.core.types.Composite;
import dev.gyre.core.types.RecordShape;
import java.lang.reflect.AccessibleObject;

/** The shapes of a program's records and other classes, with the access of this module. */
public final class RecordShapes {
    private static final RecordShape.Cache CACHE = new RecordShape.Cache(AccessibleObject::trySetAccessible);
    private static final ClassModel.Cache MODELS = new ClassModel.Cache(AccessibleObject::trySetAccessible, false);

    private static final ClassCache<Boolean> IS_TUPLE = new ClassCache<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return type.isRecord() || (!ClassModel.isJdk(type) && modelOf(type).isRecordLike());
        }
    };

    private RecordShapes() {}

    /** Returns the model of the stored fields of a class, which need not be open. */
    public static ClassModel modelOf(Class<?> type) {
        return MODELS.get(type);
    }

    /** Returns whether a key of this class is hashed and sorted by its parts, as a record or a Kotlin data class is. */
    public static boolean isTuple(Class<?> type) {
        return IS_TUPLE.get(type);
    }

    /** Returns the shape of a record class, which need not be open. */
    public static RecordShape of(Class<?> type) {
        return CACHE.get(type);
    }

    /** Returns the components of a record or the fields of another class, which need not be open. */
    public static Composite partsOf(Class<?> type) {
        return type.getSuperclass() == Record.class ? CACHE.get(type) : MODELS.get(type);
    }

    /**
     * Returns the parts of a {@linkplain #isTuple tuple} that is a key or a part of one.
     *
     * @throws IllegalArgumentException if the class is not open
     */
    public static Composite ofKey(Class<?> type) {
        var shape = partsOf(type);
        if (!shape.isOpen()) {
            throw new IllegalArgumentException("the components of the key " + type.getName()
                    + " cannot be read; open its package to dev.gyre.stream in module-info.java");
        }
        return shape;
    }
}
