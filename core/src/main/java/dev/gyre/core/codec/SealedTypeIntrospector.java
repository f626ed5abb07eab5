package dev.gyre.core.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes Jackson treat the {@link SealedTypes} as polymorphic types whose field {@code type} names the class.
 * Nested values therefore look like messages, and only permitted classes are ever created.
 */
final class SealedTypeIntrospector extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    private static boolean isSealed(Annotated type) {
        return SealedTypes.includes(type.getRawType());
    }

    @Override
    public @Nullable TypeResolverBuilder<?> findTypeResolver(
            MapperConfig<?> config, AnnotatedClass type, JavaType base) {
        return isSealed(type)
                ? new StdTypeResolverBuilder()
                        .init(JsonTypeInfo.Id.NAME, null)
                        .inclusion(JsonTypeInfo.As.PROPERTY)
                        .typeProperty(PayloadType.FIELD)
                : null;
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(Annotated type) {
        return isSealed(type)
                ? SealedTypes.byName(type.getRawType()).entrySet().stream()
                        .map(one -> new NamedType(one.getValue(), one.getKey()))
                        .toList()
                : null;
    }
}
