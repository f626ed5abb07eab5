package dev.gyre.core.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Timer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExplanationTest {
    private static List<Step> top(int count, ScriptedRun run) {
        return run.explain().picks.stream().limit(count).map(Ranking.Pick::step).toList();
    }

    @Test
    void reportShowsTheLostMessageAndTheStaleFieldAmongHeartbeats() {
        var lines = ConsoleReport.lines(ScriptedRun.staleRead(3, 1000, "old").explain());

        assertThat(lines).hasSizeLessThanOrEqualTo(ConsoleReport.LINES_MAX);
        assertThat(String.join("\n", lines))
                .containsSubsequence(
                        "n1: update {key: 7, value: \"old\"} from n0  (last change of values[7])",
                        "fault: partition between n0 and n1, until",
                        "(n1 had not received this update by #1011)",
                        "values[7]: \"old\" → \"new\"",
                        "to n1 (lost)  at ScriptedRun.java:",
                        "► #1011",
                        "sends read_ok {value: \"old\"} to c1");
    }

    @Test
    void textOfAServiceCannotControlTheTerminal() {
        var lines =
                ConsoleReport.lines(ScriptedRun.staleRead(3, 10, "a\033[2J\nb").explain());

        assertThat(String.join("", lines)).contains("a [2J b").doesNotContain("\033", "\n");
    }

    @Test
    void causalPastLeavesOutConcurrentAndLaterSteps() {
        var run = new ScriptedRun(3);
        var update = run.write(1, "a");
        run.step("n0", store -> {});
        run.deliver(update, store -> {});
        run.read("n1", 1);
        run.step("n1", store -> {});

        assertThat(run.explain().past.stream()).containsExactly(1, 2, 4, 6, 7);
    }

    @Test
    void restartPointsToTheStepThatItUndid() {
        var run = new ScriptedRun(3);
        var stored = run.step("n1", store -> store.values.put(1, "a"));
        IntStream.range(0, 30).forEach(i -> run.step("n0", store -> store.values.put(i, "a")));
        run.heartbeats(100);
        run.recorder.node("n1").crashed(false);
        var restart = run.start("n1");
        var read = run.read("n1", 1);

        assertThat(restart.changes).contains(new Change("values[1]", "\"a\"", null));
        assertThat(top(3, run)).containsExactlyInAnyOrder(read, restart, stored);
    }

    @Test
    void powerLossPointsToTheMessageThatWasSentBeforeASync() {
        var run = new ScriptedRun(3);
        var storage = run.recorder.node("n1").watch(new MemoryStorage());
        var file = storage.open("log");
        run.step("n1", store -> {
            file.append(ByteBuffer.allocate(4));
            run.send("n1", "n0", "ack", Map.of());
            var unused = file.sync();
        });
        var early = run.step("n1", store -> {
            file.append(ByteBuffer.allocate(4));
            run.send("n1", "n0", "ack", Map.of());
        });
        run.recorder.node("n1").crashed(true);
        var crash = run.recorder.steps.getLast();
        var read = run.read("n2", 1);

        assertThat(crash.unsynced).containsExactly(early);
        assertThat(top(2, run)).containsExactly(read, early);
    }

    @Test
    void duplicateMattersIfItChangesAField() {
        var run = new ScriptedRun(3);
        var update = run.write(1, "a");
        run.deliver(update, store -> store.values.put(2, "a"));
        var counted = run.deliver(update, store -> store.values.put(3, "a"));
        run.deliver(update, store -> {});
        var read = run.read("n1", 9);

        assertThat(top(2, run)).containsExactly(read, counted);
    }

    @Test
    void timerThatFallsSilentIsShown() {
        var run = new ScriptedRun(3);
        var timer = mock(Timer.class);
        var ticks = IntStream.range(0, 60)
                .mapToObj(i -> run.step("n1", store -> {
                    run.recorder.node("n1").timerFired(timer);
                    if (i < 30) {
                        run.send("n1", "n0", "pull", Map.of());
                    }
                }))
                .toList();
        var read = run.read("n1", 1);

        assertThat(top(3, run)).containsExactlyInAnyOrder(read, ticks.get(29), ticks.get(30));
    }

    @Test
    void pointOfNoReturnIsTheFirstStepAfterWhichMostFuturesFail() {
        var run = new ScriptedRun(1);
        IntStream.range(0, 200).forEach(i -> run.write(i, "a"));
        var decisive = run.recorder.steps.get(57);
        var explanation = run.explain();

        explanation.findNoReturn((shared, future) -> future < (shared < decisive.atNanos ? 2 : 11), () -> true);

        assertThat(explanation.noReturn.failures).hasSizeLessThan(10);
        assertThat(ConsoleReport.lines(explanation))
                .anyMatch(line -> line.startsWith("◆ #58 "))
                .endsWith("Point of no return: #58. Before it, 2 of 12 other futures fail; after it, 11.");
    }

    @Test
    void noPointIsMarkedWithoutABudgetOrIfEveryFutureFails() {
        var explanation = ScriptedRun.staleRead(3, 10, "old").explain();

        explanation.findNoReturn((shared, future) -> true, () -> false);
        assertThat(explanation.noReturn.describe()).isEmpty();

        explanation.findNoReturn((shared, future) -> true, () -> true);
        assertThat(explanation.noReturn.point()).isEmpty();
        assertThat(explanation.noReturn.failures).containsEntry(0, NoReturn.FUTURES);
    }

    @Test
    void secondRecordingKeepsTheEndOfALongRunWithItsNumbers() {
        int steps = Recorder.STEPS_MAX + 10;
        Consumer<Recorder> run = recorder -> IntStream.range(0, steps).forEach(i -> recorder.note("fault"));
        var first = new Recorder();
        run.accept(first);
        var second = first.forEnd(List.of()).orElseThrow();
        run.accept(second);

        assertThat(second.steps.getFirst().number).isEqualTo(11);
        assertThat(second.steps.getLast().number).isEqualTo(steps);
        assertThat(second.forEnd(List.of())).isEmpty();
    }

    @Test
    void stepPropertyMayNameTheRunsOfTheShrinker() {
        var properties = new Properties();
        properties.setProperty("gyre.step", "137:42");
        assertThat(Reporting.of(properties).step()).isEqualTo(42);
        assertThat(Reporting.of(properties).shrinkRuns()).hasValue(137);

        properties.setProperty("gyre.step", "#42");
        assertThatThrownBy(() -> Reporting.of(properties)).hasMessageContainingAll("gyre.step", "#42");
    }

    @Test
    void smallRiseOfFailingFuturesMarksNoPoint() {
        var explanation = ScriptedRun.staleRead(3, 10, "old").explain();

        explanation.findNoReturn((shared, future) -> future < (shared < 5_000_000 ? 6 : 7), () -> true);

        assertThat(explanation.noReturn.point()).isEmpty();
        assertThat(explanation.noReturn.describe()).isEmpty();
    }

    @Test
    void messageOfANodeToItselfIsNotMissingNews() {
        var run = new ScriptedRun(3);
        run.step("n1", store -> run.send("n1", "n1", "vote", Map.of()));
        run.read("n1", 1);

        assertThat(run.explain().picks).allMatch(pick -> pick.why().isEmpty());
    }

    @Test
    void livelockNamesTheLineThatSetItsTimer() {
        var run = new ScriptedRun(1);
        var timer = mock(Timer.class);
        run.step("n0", store -> run.recorder.node("n0").timerSet(timer, 0));
        run.step("n0", store -> run.recorder.node("n0").timerFired(timer));
        run.recorder.aborted("livelock");

        assertThat(ConsoleReport.lines(run.explain())).anyMatch(line -> line.contains("livelock  at ExplanationTest"));
    }

    @Test
    void recordingEndsSoonAfterTheBlamedOperations() {
        var run = new ScriptedRun(1);
        var recorder = run.recorder.endingAfter(List.of(new Blame("n0", 0, run.recorder.nowNanos())));

        IntStream.range(0, 2 * Recorder.AFTERMATH_STEPS).forEach(i -> run.step("n0", store -> {}));

        assertThat(recorder.steps.size()).isEqualTo(1 + Recorder.AFTERMATH_STEPS);
    }

    @Test
    void restartPointsToTheAcknowledgementOfABufferedWriteRatherThanToAVolatileField() {
        var run = new ScriptedRun(2);
        var node = run.recorder.node("n1");
        run.step("n1", store -> {
            store.values.put(1, "a");
            node.wrote("log", "writes");
        });
        run.step("n1", store -> store.lastContact++);
        var early = run.step("n1", store -> {
            store.values.put(1, "b");
            run.send("n1", "n0", "ack", Map.of("in_reply_to", 1));
        });
        run.step("n1", store -> {
            node.starting();
            node.created(store);
            store.values.put(1, "a");
            store.lastContact = 0;
        });
        run.read("n1", 9);

        assertThat(run.explain().picks)
                .filteredOn(pick -> pick.why().endsWith("#6"))
                .map(Ranking.Pick::step)
                .containsExactly(early);
    }

    private static boolean shows(ScriptedRun run, Step step) {
        return ConsoleReport.lines(run.explain()).stream()
                .anyMatch(line -> line.startsWith("#" + step.number + " ", 2));
    }

    private static List<Step> referringTo(Step step, ScriptedRun run) {
        return run.explain().picks.stream()
                .filter(pick -> (pick.why() + " ").contains("#" + step.number + " "))
                .map(Ranking.Pick::step)
                .toList();
    }

    private static ScriptedRun replicated(int keys) {
        var run = new ScriptedRun(3);
        IntStream.range(0, keys).forEach(key -> run.deliver(run.write(key, "a"), store -> store.values.put(key, "a")));
        return run;
    }

    @Test
    void rareBranchIsShownAmongManyBlamedOperations() {
        var run = replicated(30);
        var rare = run.step("n1", store -> store.values.put(20, "z"));
        IntStream.range(0, 30).forEach(i -> run.read("n1", 99));

        assertThat(top(3, run)).contains(rare);
        assertThat(shows(run, rare)).isTrue();
    }

    @Test
    void replicasThatDivergeAreShownButNotOneThatSkipsAValue() {
        var run = replicated(30);
        var one = run.step("n0", store -> store.values.put(5, "b"));
        var other = run.step("n1", store -> store.values.put(5, "c"));
        var skipped = run.step("n0", store -> store.values.put(6, "b"));
        run.deliver(run.write(6, "c"), store -> store.values.put(6, "c"));
        run.read("n1", 99);

        assertThat(referringTo(one, run)).containsExactly(other);
        assertThat(referringTo(other, run)).containsExactly(one);
        assertThat(referringTo(skipped, run)).isEmpty();
    }

    @Test
    void stepThatUndoesAStoredRequestIsShownWithTheDecisionBehindIt() {
        var run = replicated(30);
        var stored = run.deliver(run.write(40, "a"), store -> {
            store.values.put(40, "a");
            run.recorder.node("n1").wrote("log", "writes");
        });
        var decisions = IntStream.range(50, 90)
                .mapToObj(key -> run.step("n2", store -> {
                    store.values.put(key, "aborted");
                    run.recorder.node("n2").wrote("log", "writes");
                    run.send("n2", "n1", "abort", Map.of());
                }))
                .toList();
        var undone = run.deliver(decisions.get(20).sent().getFirst(), store -> {
            store.values.remove(40);
            run.recorder.node("n1").wrote("log", "writes");
        });
        run.read("n1", 99);

        assertThat(referringTo(stored, run)).containsExactly(undone);
        assertThat(top(4, run)).contains(decisions.get(20));
    }

    @Test
    void powerLossPointsToALaterStepThatRevealedTheLostWrite() {
        var run = new ScriptedRun(3);
        var writer = run.step("n1", store -> run.recorder.node("n1").wrote("log", "writes"));
        var leak = run.step("n1", store -> run.send("n1", "n0", "news", Map.of()));
        run.recorder.node("n1").crashed(true);
        run.read("n2", 1);

        assertThat(referringTo(writer, run)).containsExactly(leak);
    }
}
