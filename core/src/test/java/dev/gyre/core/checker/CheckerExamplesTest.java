package dev.gyre.core.checker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.checker.RegisterModel.Cas;
import dev.gyre.core.checker.RegisterModel.Done;
import dev.gyre.core.checker.RegisterModel.Input;
import dev.gyre.core.checker.RegisterModel.Output;
import dev.gyre.core.checker.RegisterModel.Read;
import dev.gyre.core.checker.RegisterModel.Value;
import dev.gyre.core.checker.RegisterModel.Write;
import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.checker.elle.ListAppendChecker;
import dev.gyre.core.checker.elle.ListOp;
import dev.gyre.core.checker.elle.RegisterOp;
import dev.gyre.core.checker.elle.RwRegisterChecker;
import dev.gyre.core.checker.kafka.KafkaChecker;
import dev.gyre.core.checker.kafka.KafkaReply;
import dev.gyre.core.checker.kafka.KafkaRequest;
import dev.gyre.core.checker.kafka.LogEntry;
import dev.gyre.core.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Runs the examples in the Javadoc of histories and checkers. */
class CheckerExamplesTest {
    @Test
    void operationsRecordTheirOutcome() {
        // Process 0 invokes a write at 0 ns, which is acknowledged at 10 ns.
        var acknowledged = new Operation<>(0, 0, "write 1", 0, new Outcome.Ok<>("done"), 10);

        // Process 1 invokes a write at 5 ns and stops waiting at 50 ns. The write may still take effect.
        var timeout = new RpcError(ErrorCode.TIMEOUT, "no reply");
        var timedOut = new Operation<>(1, 1, "write 2", 5, new Outcome.Unknown<String>(timeout), 50);

        List<Operation<String, String>> history = List.of(acknowledged, timedOut);
        assertThat(history).extracting(Operation::isOk).containsExactly(true, false);
        assertThat(history).extracting(Operation::isUnknown).containsExactly(false, true);
    }

    @Test
    void aStaleReadIsNotLinearizable() {
        // Arguments: index, process, input, invocation time, outcome, completion time.
        List<Operation<Input<Integer>, Output<Integer>>> history = List.of(
                new Operation<>(0, 0, new Write<>(1), 0, new Outcome.Ok<>(new Done<>()), 10),
                new Operation<>(1, 0, new Cas<>(1, 2), 20, new Outcome.Ok<>(new Done<>()), 30),
                new Operation<>(2, 1, new Read<>(), 40, new Outcome.Ok<>(new Value<>(1)), 50));

        // INVALID: the read returned 1 after the value had been changed to 2.
        CheckResult result = Linearizability.check(new RegisterModel<Integer>(), history);
        assertThat(result.validity()).isEqualTo(Validity.INVALID);
        assertThat(result.kind()).hasValue("not-linearizable");
        assertThat(result.details()).containsEntry("operation-type", "Read");
    }

    @Test
    void aCustomModelSpecifiesAnAccumulator() {
        // Each operation adds its input to a sum and returns the new sum.
        class Accumulator implements Model<Long, Long, Long> {
            @Override
            public Long initial() {
                return 0L;
            }

            @Override
            public Optional<Long> step(Long sum, Long delta, Outcome<Long> outcome) {
                long next = sum + delta;
                boolean isWrong = outcome instanceof Outcome.Ok<Long>(Long returned) && returned != next;
                return isWrong ? Optional.empty() : Optional.of(next);
            }
        }
        assertThat(Linearizability.check(new Accumulator(), twoAdds(7)).validity())
                .isEqualTo(Validity.VALID);
        assertThat(Linearizability.check(new Accumulator(), twoAdds(5)).validity())
                .isEqualTo(Validity.INVALID);
    }

    private static List<Operation<Long, Long>> twoAdds(long firstResult) {
        return List.of(
                new Operation<>(0, 0, 5L, 0, new Outcome.Ok<>(firstResult), 10),
                new Operation<>(1, 1, 2L, 5, new Outcome.Ok<>(2L), 15));
    }

    @Test
    void keysAreCheckedSeparately() {
        List<Operation<Keyed<String, Input<Integer>>, Output<Integer>>> history = List.of(
                new Operation<>(0, 0, new Keyed<>("x", new Write<>(1)), 0, new Outcome.Ok<>(new Done<>()), 10),
                new Operation<>(1, 0, new Keyed<>("y", new Read<>()), 20, new Outcome.Ok<>(new Value<>(1)), 30));

        // INVALID, with "failures" = [y]: the value 1 was written to x, not to y.
        CheckResult result = PerKey.check(history, ofKey -> Linearizability.check(new RegisterModel<>(), ofKey));
        assertThat(result.validity()).isEqualTo(Validity.INVALID);
        assertThat(result.details()).containsEntry("failures", List.of("y"));
    }

    @Test
    void aFinalReadMustIncludeAcknowledgedAdds() {
        List<Operation<CounterInput, CounterOutput>> history = List.of(
                new Operation<>(0, 0, new CounterInput.Add(5), 0, new Outcome.Ok<>(new CounterOutput.Added()), 1),
                new Operation<>(1, 0, new CounterInput.Read(true), 2, new Outcome.Ok<>(new CounterOutput.Value(5)), 3));

        CheckResult result = CounterChecker.check(history); // VALID
        assertThat(result.validity()).isEqualTo(Validity.VALID);
    }

    @Test
    void anAddMustNotCountTwice() {
        List<Operation<CounterInput, CounterOutput>> history = List.of(
                new Operation<>(0, 0, new CounterInput.Add(4), 0, new Outcome.Ok<>(new CounterOutput.Added()), 1),
                new Operation<>(1, 0, new CounterInput.Read(true), 2, new Outcome.Ok<>(new CounterOutput.Value(8)), 3));

        CheckResult result = ExactlyOnceChecker.check(history); // INVALID: doubled-add
        assertThat(result.validity()).isEqualTo(Validity.INVALID);
        assertThat(result.kind()).hasValue("doubled-add");
    }

    @Test
    void anAddCountsInItsWindow() {
        Keyed<String, WindowInput> add = new Keyed<>("x", new WindowInput.Add(5));
        Keyed<String, WindowInput> read = new Keyed<>("x", new WindowInput.Read(true));
        var totals = new WindowOutput.Windows(new TreeMap<>(Map.of(1000L, 5L)));

        // VALID: the add was assigned to the window that starts at 1000, and is counted there.
        CheckResult result = WindowedTotals.check(List.of(
                new Operation<>(0, 0, add, 0, new Outcome.Ok<>(new WindowOutput.Added(1000)), 10),
                new Operation<>(1, 0, read, 20, new Outcome.Ok<>(totals), 30)));
        assertThat(result.validity()).isEqualTo(Validity.VALID);
    }

    @Test
    void anAcknowledgedElementMustNotBeLost() {
        List<Operation<SetInput, SetOutput>> history = List.of(
                new Operation<>(0, 0, new SetInput.Add(1), 0, new Outcome.Ok<>(new SetOutput.Added()), 10),
                new Operation<>(1, 0, new SetInput.Add(2), 20, new Outcome.Ok<>(new SetOutput.Added()), 30),
                new Operation<>(2, 1, new SetInput.Read(), 40, new Outcome.Ok<>(SetOutput.Elements.of(1)), 50));

        CheckResult result = SetFullChecker.check(history); // INVALID, with "lost" = [2]
        assertThat(result.validity()).isEqualTo(Validity.INVALID);
        assertThat(result.details()).containsEntry("lost", List.of(2L));
    }

    @Test
    void anEchoRepeatsItsRequest() {
        var echo = new Operation<>(0, 0, "hello", 0, new Outcome.Ok<>("hello"), 10);

        CheckResult result = EchoChecker.check(List.of(echo)); // VALID
        assertThat(result.validity()).isEqualTo(Validity.VALID);
    }

    @Test
    void anIdMustNotRepeat() {
        List<Operation<String, JsonNode>> history = List.of(
                new Operation<>(0, 0, "generate", 0, new Outcome.Ok<>(TextNode.valueOf("a")), 10),
                new Operation<>(1, 1, "generate", 5, new Outcome.Ok<>(TextNode.valueOf("a")), 15));

        CheckResult result = UniqueIdsChecker.check(history); // INVALID
        assertThat(result.validity()).isEqualTo(Validity.INVALID);
    }

    @Test
    void writeSkewIsAllowedBySnapshotIsolationOnly() {
        // Write skew: each transaction finds one list empty and appends to the other.
        var first = List.of(ListOp.read("x"), ListOp.append("y", 1));
        var second = List.of(ListOp.read("y"), ListOp.append("x", 2));
        var history = List.of(
                new Operation<>(0, 0, first, 0, new Outcome.Ok<>(first), 10),
                new Operation<>(1, 1, second, 0, new Outcome.Ok<>(second), 10));

        var serializable = new ListAppendChecker(Set.of(ConsistencyModel.SERIALIZABLE));
        var snapshot = new ListAppendChecker(Set.of(ConsistencyModel.SNAPSHOT_ISOLATION));
        CheckResult forbidden = serializable.check(history); // INVALID: G2-item
        CheckResult allowed = snapshot.check(history); // VALID
        assertThat(forbidden.validity()).isEqualTo(Validity.INVALID);
        assertThat(forbidden.kind()).hasValue("G2-item");
        assertThat(allowed.validity()).isEqualTo(Validity.VALID);
    }

    @Test
    void aLostUpdateViolatesSnapshotIsolation() {
        // Both transactions read x while it has no value, and then both write it.
        var first = List.of(RegisterOp.read("x"), RegisterOp.write("x", 1));
        var second = List.of(RegisterOp.read("x"), RegisterOp.write("x", 2));
        var history = List.of(
                new Operation<>(0, 0, first, 0, new Outcome.Ok<>(first), 10),
                new Operation<>(1, 1, second, 0, new Outcome.Ok<>(second), 10));

        var checker = new RwRegisterChecker(Set.of(ConsistencyModel.SNAPSHOT_ISOLATION));
        CheckResult result = checker.check(history); // INVALID: lost-update
        assertThat(result.validity()).isEqualTo(Validity.INVALID);
        assertThat(result.kind()).hasValue("lost-update");
    }

    @Test
    void aSentMessageMustBePolled() {
        // Message 42 is sent to the log "k" and stored at offset 0, where a poll finds it.
        var send = new KafkaRequest.Send("k", 42);
        var polled = new KafkaReply.Polled(new TreeMap<>(Map.of("k", List.of(new LogEntry(0, 42)))));
        List<Operation<KafkaRequest, KafkaReply>> history = List.of(
                new Operation<>(0, 0, send, 0, new Outcome.Ok<>(new KafkaReply.Sent(0)), 10),
                new Operation<>(1, 1, new KafkaRequest.Poll(), 20, new Outcome.Ok<>(polled), 30));

        CheckResult result = new KafkaChecker().check(history); // VALID
        assertThat(result.validity()).isEqualTo(Validity.VALID);
    }
}
