package dev.gyre.stream.codec;

import dev.gyre.core.Internal;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Internal. The declaration of a registered type, as far as stored values depend on it.
 *
 * @param members the components of a record in their order, the fields of a bean sorted by name, or the constants of an
 *     enum; empty for a class with a codec
 * @hidden
 */
@Internal
public record TypeShape(Kind kind, List<Member> members) {
    /**
     * The ways in which a registered type is serialized.
     *
     * @hidden
     */
    @Internal
    public enum Kind {
        RECORD,
        BEAN,
        ENUM,
        CODEC
    }

    /**
     * A component, field or constant.
     *
     * @param type the declared type, in registered or else simple names, such as {@code List<Item>}; empty for a
     *     constant
     * @param isOptional whether values that were stored without this member can be read
     * @hidden
     */
    @Internal
    public record Member(String name, String type, boolean isOptional) {}

    static TypeShape of(RegisteredType form, Types types) {
        return switch (form) {
            case RegisteredRecord record ->
                new TypeShape(
                        Kind.RECORD,
                        Arrays.stream(record.components())
                                .map(component -> new Member(
                                        component.getName(),
                                        text(component.getGenericType(), types),
                                        RegisteredRecord.isOptional(component)))
                                .toList());
            case RegisteredBean bean ->
                new TypeShape(
                        Kind.BEAN,
                        IntStream.range(0, bean.names().size())
                                .mapToObj(i -> new Member(
                                        bean.names().get(i),
                                        text(bean.fields().get(i).getGenericType(), types),
                                        bean.isOptional(i)))
                                .toList());
            case RegisteredType.Constants constants ->
                new TypeShape(
                        Kind.ENUM,
                        Arrays.stream(constants.all())
                                .map(constant -> new Member(constant.name(), "", true))
                                .toList());
            case RegisteredType.Coded coded -> new TypeShape(Kind.CODEC, List.of());
        };
    }

    private static String text(Type declared, Types types) {
        return switch (declared) {
            case Class<?> type -> {
                var name = types.classNames().nameOf(type);
                yield name == null ? type.getSimpleName() : name;
            }
            case ParameterizedType type ->
                Arrays.stream(type.getActualTypeArguments())
                        .map(argument -> text(argument, types))
                        .collect(Collectors.joining(", ", text(type.getRawType(), types) + "<", ">"));
            case GenericArrayType type -> text(type.getGenericComponentType(), types) + "[]";
            case WildcardType type -> text(type.getUpperBounds()[0], types);
            default -> declared.getTypeName();
        };
    }
}
