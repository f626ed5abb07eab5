package dev.gyre.stream.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which classes are JavaBeans, and how they may change between versions of a program. */
class BeansTest {
    static final class Line {
        int count;
    }

    static final class Cart {
        private final List<Line> lines = new ArrayList<>();
        private long cents;
        transient String cache = "empty";

        long getCents() {
            return cents;
        }

        void add(long amount) {
            cents += amount;
            lines.add(new Line());
        }
    }

    static final class WithOptionalFields {
        Optional<String> coupon = Optional.of("of the constructor");

        @Nullable String buyer = "of the constructor";

        List<Line> lines = List.of();
        long cents;
    }

    static final class WithRequiredField {
        List<Line> lines = List.of();
        long cents;
        long discount;
    }

    static final class WithoutLines {
        long cents;
    }

    static final class WithOtherType {
        List<Line> lines = List.of();
        int cents;
    }

    static final class WithUnsupportedField {
        StringBuilder text = new StringBuilder();
    }

    static final class WithHook implements Serializable {
        private static final long serialVersionUID = 1L;

        Object writeReplace() {
            return "something else";
        }
    }

    private static final byte[] STORED = stored();

    private static byte[] stored() {
        var cart = new Cart();
        cart.add(250);
        cart.cache = "full";
        return Types.builtIn().with(Cart.class).toBytes(cart, "op");
    }

    private static <T> T readAs(Class<T> type) {
        return type.cast(Objects.requireNonNull(
                Types.builtIn().with("Cart", type).with(Line.class).fromBytes(STORED, "part")));
    }

    @Test
    void stateIsRestoredWithoutSettersAndWithoutTransientFields() {
        var cart = readAs(Cart.class);
        assertThat(cart.getCents()).isEqualTo(250);
        assertThat(cart.lines).singleElement().isInstanceOf(Line.class);
        assertThat(cart.cache).isEqualTo("empty");
    }

    @Test
    void beanMayGainOptionalFields() {
        var cart = readAs(WithOptionalFields.class);
        assertThat(cart.cents).isEqualTo(250);
        assertThat(cart.coupon).isEmpty();
        assertThat(cart.buyer).isNull();
    }

    @Test
    void otherChangesAreRefusedWithBothForms() {
        Map.of(
                        WithRequiredField.class, "has [cents, discount, lines]; a bean may only gain fields",
                        WithoutLines.class, "was written with the fields [cents, lines]",
                        WithOtherType.class, "java.lang.Long")
                .forEach((type, message) -> assertThatThrownBy(() -> readAs(type))
                        .isInstanceOf(CodecException.class)
                        .hasMessageContaining(message));
    }

    @Test
    void classWhoseFieldsDoNotRestoreItIsRefusedWhenRegistered() {
        Map.of(
                        WithUnsupportedField.class, "has a field text of type java.lang.StringBuilder",
                        WithHook.class, "it defines its own serialized form",
                        Thread.class, "it is or extends a class of the JDK")
                .forEach((type, message) -> assertThatThrownBy(
                                () -> Types.builtIn().with(type))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining(message)
                        .hasMessageContaining("codec"));
    }

    @Test
    void shapeHasTheDeclaredTypesUnderTheirRegisteredNames() {
        var types = Types.builtIn().with("Item", Line.class).with(Cart.class);
        assertThat(types.shapes())
                .containsEntry(
                        "Cart",
                        new TypeShape(
                                TypeShape.Kind.BEAN,
                                List.of(
                                        new TypeShape.Member("cents", "long", false),
                                        new TypeShape.Member("lines", "List<Item>", false))));
    }
}
