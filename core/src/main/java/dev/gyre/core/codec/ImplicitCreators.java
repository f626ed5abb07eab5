package dev.gyre.core.codec;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.introspect.AnnotatedConstructor;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.gyre.core.inspection.Accessors;
import dev.gyre.core.types.ClassCache;
import dev.gyre.core.types.ClassModel;
import dev.gyre.core.types.Footprint;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets Jackson create the two kinds of Java class that have a {@link ClassModel}, but for which it would need annotations:
 *
 * <ul>
 *   <li>A singleton is read as its constant, instead of as a second instance.
 *   <li>A value class, such as one with Lombok's {@code @Value}, is read through its only constructor, so that the checks of
 *       that constructor apply to a client's JSON too. The class file shows which field each parameter is assigned to. A
 *       parameter that is not assigned directly must have the name of its field.
 * </ul>
 */
public final class ImplicitCreators extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    private static final ClassModel.Cache MODELS =
            new ClassModel.Cache(member -> Footprint.open((Member) member), false);

    /** The properties that the constructor of a value class takes. Any other class has none. */
    private static final ClassCache<List<BeanPropertyDefinition>> PARAMETERS = new ClassCache<>() {
        @Override
        protected List<BeanPropertyDefinition> computeValue(Class<?> type) {
            return isPlainJava(type) ? parametersOf(type) : List.of();
        }
    };

    ImplicitCreators() {}

    /** Returns the only instance of a class, if it is a singleton. */
    public static Optional<Object> singletonOf(Class<?> type) {
        var model = MODELS.get(type);
        if (model.construction() != ClassModel.Construction.SINGLETON || model.size() > 0 || !model.isOpen()) {
            return Optional.empty();
        }
        try {
            return Optional.of(model.create(new Object[0]));
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("no constructor runs for a singleton", e);
        }
    }

    /** Returns whether a value class is read through a constructor that takes the given field. */
    static boolean takes(Class<?> type, Field field) {
        return PARAMETERS.get(type).stream().anyMatch(property -> Members.isOf(property, field));
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
        var type = bean.getBeanClass();
        var given = builder.getValueInstantiator();
        if (!isPlainJava(type) || given.canCreateFromObjectWith() || given.canCreateUsingDelegate()) {
            return builder;
        }
        if (given.canCreateUsingDefault()) {
            singletonOf(type).ifPresent(instance -> builder.setValueInstantiator(new Singleton(given, instance)));
        } else if (!PARAMETERS.get(type).isEmpty()) {
            var properties = PARAMETERS.get(type);
            var constructor = bean.getConstructors().getFirst();
            var parameters = new SettableBeanProperty[properties.size()];
            for (int i = 0; i < parameters.length; i++) {
                parameters[i] = parameterFor(properties.get(i), constructor, i, bean, builder);
                builder.addOrReplaceProperty(parameters[i], true);
            }
            constructor.fixAccess(true);
            builder.setValueInstantiator(new ByConstructor(given, constructor, parameters));
        }
        return builder;
    }

    private static boolean isPlainJava(Class<?> type) {
        return !type.isRecord() && !ClassModel.isJdk(type) && !KotlinClasses.includes(type);
    }

    /** Returns nothing unless each parameter stands for another property that Jackson writes. */
    private static List<BeanPropertyDefinition> parametersOf(Class<?> type) {
        var model = MODELS.get(type);
        if (model.construction() != ClassModel.Construction.ALLOCATION
                || model.obstacle().isPresent()
                || !model.isOpen()) {
            return List.of();
        }
        var bean = Json.MAPPER.getSerializationConfig().introspect(Json.MAPPER.constructType(type));
        if (bean.getConstructors().size() != 1 || declaresCreator(bean)) {
            return List.of();
        }
        var constructor = bean.getConstructors().getFirst().getAnnotated();
        var assigned = Accessors.assignedFields(constructor);
        var properties = new ArrayList<BeanPropertyDefinition>();
        for (var parameter : constructor.getParameters()) {
            var name = assigned.get(properties.size()).orElse(parameter.isNamePresent() ? parameter.getName() : "");
            var property = model.fields().stream()
                    .filter(field -> field.getName().equals(name) && field.getType() == parameter.getType())
                    .findFirst()
                    .flatMap(field -> propertyOf(field, bean.findProperties()));
            if (property.isEmpty() || properties.contains(property.get())) {
                return List.of();
            }
            properties.add(property.get());
        }
        return List.copyOf(properties);
    }

    /** Returns whether the author of a class has told Jackson how to create it. */
    private static boolean declaresCreator(BeanDescription bean) {
        var constructor = bean.getConstructors().getFirst();
        var annotations = Json.MAPPER.getDeserializationConfig().getAnnotationIntrospector();
        return bean.getClassAnnotations().has(JsonDeserialize.class)
                || bean.findJsonValueAccessor() != null
                || Stream.concat(Stream.of(constructor), bean.getClassInfo().getFactoryMethods().stream())
                        .anyMatch(creator -> creator.hasAnnotation(JsonCreator.class))
                || annotations.findCreatorAnnotation(Json.MAPPER.getDeserializationConfig(), constructor) != null
                || IntStream.range(0, constructor.getParameterCount())
                        .anyMatch(i -> annotations.findNameForDeserialization(constructor.getParameter(i)) != null);
    }

    /** Jackson names a property after its getter, so it does not see that {@code open} is the field {@code isOpen}. */
    private static Optional<BeanPropertyDefinition> propertyOf(Field field, List<BeanPropertyDefinition> written) {
        return Stream.concat(
                        written.stream().filter(property -> Members.isOf(property, field)),
                        written.stream()
                                .filter(property -> property.hasGetter()
                                        && Accessors.onlyAccesses(
                                                property.getGetter().getAnnotated(), List.of(field.getName()))))
                .filter(BeanPropertyDefinition::couldSerialize)
                .findFirst();
    }

    /** The parameter takes over what annotations of the field or the getter have configured. */
    private static SettableBeanProperty parameterFor(
            BeanPropertyDefinition property,
            AnnotatedConstructor constructor,
            int index,
            BeanDescription bean,
            BeanDeserializerBuilder builder) {
        var field = builder.findProperty(property.getFullName());
        var type = field == null ? constructor.getParameterType(index) : field.getType();
        var annotations = (field == null ? property.getAccessor() : field.getMember()).getAllAnnotations();
        var parameter = CreatorProperty.construct(
                property.getFullName(),
                type,
                null,
                field == null ? null : field.getValueTypeDeserializer(),
                bean.getClassAnnotations(),
                new AnnotatedParameter(constructor, type, bean.getClassInfo(), annotations, index),
                index,
                null,
                field == null ? property.getMetadata() : field.getMetadata());
        return field != null && field.hasValueDeserializer()
                ? parameter.withValueDeserializer(field.getValueDeserializer())
                : parameter;
    }

    private static final class Singleton extends ValueInstantiator.Delegating {
        private static final long serialVersionUID = 1L;

        private final transient Object instance;

        Singleton(ValueInstantiator given, Object instance) {
            super(given);
            this.instance = instance;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) {
            return instance;
        }
    }

    private static final class ByConstructor extends ValueInstantiator.Delegating {
        private static final long serialVersionUID = 1L;

        private final AnnotatedConstructor constructor;
        private final SettableBeanProperty[] parameters;

        ByConstructor(ValueInstantiator given, AnnotatedConstructor constructor, SettableBeanProperty[] parameters) {
            super(given);
            this.constructor = constructor;
            this.parameters = parameters;
        }

        @Override
        public boolean canInstantiate() {
            return true;
        }

        @Override
        public boolean canCreateFromObjectWith() {
            return true;
        }

        @Override
        public AnnotatedWithParams getWithArgsCreator() {
            return constructor;
        }

        @Override
        public SettableBeanProperty[] getFromObjectArguments(@Nullable DeserializationConfig config) {
            return parameters;
        }

        @Override
        public Object createFromObjectWith(DeserializationContext context, Object[] arguments) throws IOException {
            try {
                return constructor.getAnnotated().newInstance(arguments);
            } catch (ReflectiveOperationException e) {
                throw context.instantiationException(getValueClass(), ClassUtil.getRootCause(e));
            }
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, SettableBeanProperty[] properties, PropertyValueBuffer values)
                throws IOException {
            return createFromObjectWith(context, values.getParameters(properties));
        }
    }
}
