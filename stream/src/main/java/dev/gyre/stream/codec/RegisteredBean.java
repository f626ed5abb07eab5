package dev.gyre.stream.codec;

import dev.gyre.core.types.ClassModel;
import dev.gyre.core.types.Parts;
import dev.gyre.core.types.Presence;
import dev.gyre.stream.types.RecordShapes;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Optional;

/** A registered class that is stored as its fields, which are matched by name: a JavaBean, a value class or a singleton. */
final class RegisteredBean extends RegisteredComposite {
    private final ClassModel model;
    private final List<Field> fields;

    /** Creates the form of a class that has no {@linkplain #obstacle obstacle}. */
    RegisteredBean(String name, Class<?> type, int id) {
        super(name, type, id, RecordShapes.modelOf(type));
        this.model = RecordShapes.modelOf(type);
        this.fields = model.fields();
    }

    /** Returns why a class cannot be stored as its fields, as a clause that starts with "it"; or empty if it can. */
    static Optional<String> obstacle(Class<?> type) {
        return RecordShapes.modelOf(type).obstacle();
    }

    List<Field> fields() {
        return fields;
    }

    boolean isOptional(int field) {
        return Presence.of(fields.get(field)) != Presence.REQUIRED;
    }

    /** Returns whether a bean that was serialized with the given fields can be read: all others must be optional. */
    boolean canRead(List<String> written) {
        for (int i = 0; i < names().size(); i++) {
            if (!written.contains(names().get(i)) && !isOptional(i)) {
                return false;
            }
        }
        return names().containsAll(written);
    }

    Parts partsOf(Object bean) {
        return Parts.of(bean, model, model.isRecordLike());
    }
}
