package dev.gyre.core.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.checker.MutexModel.Acquire;
import dev.gyre.core.checker.MutexModel.Release;
import dev.gyre.core.checker.RegisterModel.Cas;
import dev.gyre.core.checker.RegisterModel.Done;
import dev.gyre.core.checker.RegisterModel.Input;
import dev.gyre.core.checker.RegisterModel.Output;
import dev.gyre.core.checker.RegisterModel.Read;
import dev.gyre.core.checker.RegisterModel.Write;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the models in which errors must be linearizable. */
final class ObservedErrorsTest {
    @ParameterizedTest
    @CsvSource({
        "false, read,  20, VALID",
        "true,  read,  20, INVALID",
        "true,  read,  11, VALID",
        "true,  write, 20, VALID",
        "false, cas 1, 20, VALID",
        "false, cas 1, 22, VALID",
        "true,  cas 2, 20, INVALID",
        "true,  cas 2, 22, VALID",
        "true,  cas 1, 22, INVALID",
        "true,  cas 1, 30, VALID"
    })
    void registerErrorMustFitTheState(boolean holdsOne, String request, int code, Validity expected) {
        var history = new TestHistory<Input<Integer>, Output<Integer>>();
        if (holdsOne) {
            history.ok(0, 0, 10, new Write<>(1), new Done<>());
        }
        Input<Integer> input = switch (request) {
            case "read" -> new Read<>();
            case "write" -> new Write<>(3);
            default -> new Cas<>(Integer.parseInt(request.substring("cas ".length())), 3);
        };
        var operations = history.failed(1, 20, 30, input, new ErrorCode(code)).operations();
        assertThat(Linearizability.check(RegisterModel.checkingErrors(), operations)
                        .validity())
                .isEqualTo(expected);
        assertThat(Linearizability.check(new RegisterModel<>(), operations).validity())
                .isEqualTo(Validity.VALID);
    }

    @ParameterizedTest
    @CsvSource({
        "false, true,  1, 22, INVALID",
        "false, true,  1, 11, VALID",
        "true,  true,  1, 22, VALID",
        "true,  true,  2, 22, VALID",
        "false, false, 1, 22, VALID",
        "true,  false, 2, 22, VALID",
        "true,  false, 1, 22, INVALID"
    })
    void refusalOfALockMustFitTheState(
            boolean isHeldByOne, boolean acquires, long holder, int code, Validity expected) {
        var history = new TestHistory<MutexModel.Input, MutexModel.Done>();
        if (isHeldByOne) {
            history.ok(0, 0, 10, new Acquire(1), new MutexModel.Done());
        }
        var operations = history.failed(
                        1, 20, 30, acquires ? new Acquire(holder) : new Release(holder), new ErrorCode(code))
                .operations();
        assertThat(Linearizability.check(MutexModel.checkingErrors(), operations)
                        .validity())
                .isEqualTo(expected);
        assertThat(Linearizability.check(new MutexModel(), operations).validity())
                .isEqualTo(Validity.VALID);
    }

    @Test
    void reportNamesTheErrorAndSaysThatMaelstromIgnoresIt() {
        var history = new TestHistory<Input<Integer>, Output<Integer>>()
                .ok(0, 0, 10, new Write<>(1), new Done<>())
                .failed(1, 20, 30, new Read<>(), ErrorCode.KEY_DOES_NOT_EXIST);
        var result = Linearizability.check(RegisterModel.checkingErrors(), history.operations());
        assertThat(result.sentence())
                .contains(ErrorCode.KEY_DOES_NOT_EXIST.toString())
                .endsWith("Maelstrom ignores failed operations, and would accept the remaining ones.");
        assertThat(result.details())
                .containsEntry("operation-index", 1)
                .containsEntry("operation-type", "Read")
                .containsEntry("operation-error", 20)
                .containsEntry("ok-count", 1)
                .containsEntry("checked-error-count", 1);

        history.ok(1, 40, 50, new Read<>(), new RegisterModel.Value<>(2));
        var both = Linearizability.check(RegisterModel.checkingErrors(), history.operations());
        assertThat(both.details()).containsEntry("operation-index", 2).doesNotContainKey("operation-error");
        assertThat(both.sentence()).doesNotContain("Maelstrom");
    }
}
