package dev.gyre.core.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Adjusts the JSON of Kotlin classes, so that it restores them exactly. Jackson's own annotations take precedence. */
final class KotlinIntrospector extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    /** Writes nulls, because a property that is absent gets its default value, which need not be null. */
    @Override
    public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
        return annotated instanceof AnnotatedClass && KotlinClasses.includes(annotated.getRawType())
                ? JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS)
                : JsonInclude.Value.empty();
    }

    @Override
    public @Nullable Object findNamingStrategy(AnnotatedClass type) {
        return KotlinClasses.includes(type.getRawType())
                        && KotlinClasses.module().isPresent()
                ? new SetterNames(type.getRawType())
                : null;
    }

    /**
     * Names a {@code var} after its setter, as Jackson does without its module for Kotlin: {@code isUrgent} is
     * {@code urgent}. Such a property works without the module, so adding the module must not rename it in stored
     * entries.
     */
    private static final class SetterNames extends PropertyNamingStrategies.NamingBase {
        private static final long serialVersionUID = 1L;

        private final Class<?> type;

        SetterNames(Class<?> type) {
            this.type = type;
        }

        @Override
        public String translate(String property) {
            boolean hasPrefix =
                    property.startsWith("is") && property.length() > 2 && !Character.isLowerCase(property.charAt(2));
            var stem = hasPrefix
                    ? property.substring(2)
                    : property.substring(0, 1).toUpperCase(Locale.ROOT) + property.substring(1);
            boolean hasSetter = Arrays.stream(type.getMethods())
                    .anyMatch(method -> method.getName().equals("set" + stem) && method.getParameterCount() == 1);
            if (!hasSetter) {
                return property;
            }
            int capitals = 0;
            while (capitals < stem.length() && Character.isUpperCase(stem.charAt(capitals))) {
                capitals++;
            }
            return stem.substring(0, capitals).toLowerCase(Locale.ROOT) + stem.substring(capitals);
        }
    }
}
