package dev.gyre.stream.operator;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

class SpecialisedClassTest {
    static final class WithLambda {
        final IntSupplier one = () -> 1;
    }

    @Test
    void classThatJava21CannotCopyIsRefusedOnEveryJdk() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SpecialisedClass.of(WithLambda.class))
                .withMessageContaining(WithLambda.class.getName());
    }
}
