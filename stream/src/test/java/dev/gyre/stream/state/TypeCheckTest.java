package dev.gyre.stream.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks which new types count as replacing a stored one, and which as additions. */
class TypeCheckTest {
    sealed interface Id {}

    record Numbered(long number) implements Id {}

    record Named(String name) implements Id {}

    private static final Types TYPES = Types.builtIn().with(Id.class);

    private final ObservedTypes keys = ObservedTypes.ofKeys();
    private final ObservedTypes states = new ObservedTypes();

    private StateTypeSignature signature() {
        return StateTypeSignature.of(StateTypeSignature.of(keys, states, new ObservedTypes(), true, TYPES)
                .toMap());
    }

    private TypeCheck afterKeys(Object... stored) {
        List.of(stored).forEach(keys::observe);
        return new TypeCheck("n", signature(), TYPES, TypeCheck.Rows.NONE);
    }

    private static void changeState(Object stored, Object next) {
        var test = new TypeCheckTest();
        test.states.observe(stored);
        var check = test.afterKeys(1L);
        test.states.observe(next);
        check.checkState(test.keys, test.states);
    }

    @Test
    void anotherVariantOfASealedTypeInsideAKeyIsAnAddition() {
        var check = afterKeys(List.of(new Numbered(1)));
        assertThatCode(() -> check.checkKey(List.of(new Named("a")))).doesNotThrowAnyException();
    }

    @Test
    void aNewTypeIsAnAdditionOnceTheStoredOneHasOccurredAgain() {
        var check = afterKeys(List.of(1));
        check.checkKey(List.of(2));
        assertThatCode(() -> check.checkKey(List.of(2L))).doesNotThrowAnyException();
    }

    @Test
    void amongMixedTypesOnlyANumberReplacesANumber() {
        var check = afterKeys(List.of(1), List.of("a"));
        check.checkKey(List.of(true));
        assertThatThrownBy(() -> check.checkKey(List.of(1L)))
                .isInstanceOf(PermanentFailure.class)
                .hasMessageContainingAll("type List<Long>", "type List<Integer or String>");
    }

    @Test
    void aKeyThatOnlyASnapshotSeesIsChecked() {
        var check = afterKeys(Optional.of(1));
        check.checkKey(Optional.empty());
        keys.observe(Optional.of("1"));
        assertThatThrownBy(() -> check.checkState(keys, states)).hasMessageContaining("Optional<String>");
    }

    @Test
    void theKeysOfMapsAndTheNumbersInListsMustKeepTheirType() {
        assertThatThrownBy(() -> changeState(Map.of(1, "a"), Map.of("1", "a")))
                .hasMessageContainingAll("Map<String, String>", "Map<Integer, String>");
        assertThatThrownBy(() -> changeState(Map.of("a", Set.of(1)), Map.of("a", Set.of(1L))))
                .hasMessageContaining("Map<String, Set<Long>>");
        assertThatThrownBy(() -> changeState(List.of(1), List.of(1L))).hasMessageContaining("List<Long>");
    }

    @Test
    void documentsMayGainValuesOfAnyType() {
        assertThatCode(() -> {
                    changeState(Map.of("size", 1), Map.of("size", 1L << 40));
                    changeState(Map.of("sizes", List.of(1)), Map.of("sizes", List.of(1.5)));
                    changeState(List.of("a"), List.of(1L));
                })
                .doesNotThrowAnyException();
    }

    @Test
    void aRecordIsNoticedHoweverDeepItLiesInAKey() {
        Object key = new Named("a");
        for (int depth = 0; depth < 20; depth++) {
            key = List.of(key);
        }
        keys.observe(key);
        assertThat(signature().toMap()).containsEntry("record Named", 1);
    }

    @Test
    void observingACyclicStateEnds() {
        var cycle = new ArrayList<Object>();
        cycle.add(cycle);
        states.observe(cycle);
        assertThat(signature().describeStates()).startsWith("List<List<");
    }
}
