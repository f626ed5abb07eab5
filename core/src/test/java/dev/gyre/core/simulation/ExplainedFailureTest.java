package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.StorageFile;
import dev.gyre.core.explain.Reporting;
import dev.gyre.core.explain.Rerun;
import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.search.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the recording of real simulations, with a service that acknowledges a write before it is synced. */
class ExplainedFailureTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    sealed interface Msg {
        record Add() implements Msg {}

        record Read() implements Msg {}

        record Total(long total) implements Msg {}
    }

    @TempDir
    Path folder;

    private final List<Object> stops = new ArrayList<>();

    private final class Counter implements Service<Msg, String> {
        private final StorageFile file;
        private long total;

        Counter(NodeContext<Msg, String> node) {
            file = node.storage().open("counts");
            total = file.size();
            node.timers().every(SECOND, "flush");
        }

        @Override
        public void step(Event<Msg, String> event, Network<Msg> network) {
            if (!(event instanceof Event.Received<Msg, String>(var message))) {
                var unused = file.sync();
                return;
            }
            if (Simulation.isAtStep()) {
                stops.add(message.payload());
            }
            if (message.payload() instanceof Msg.Add) {
                file.append(ByteBuffer.allocate(1));
                total++;
            }
            network.reply(message, new Msg.Total(total));
        }
    }

    private final Simulation<Msg, String> simulation = Simulation.<Msg, String>of(Msg.class, Counter::new)
            .nodes(1)
            .chaos(SECOND)
            .settle(SECOND)
            .faults(new FaultPlan(List.of(
                    new FaultPlan.Step(Duration.ofMillis(200), new Fault.Crash("n0")),
                    new FaultPlan.Step(Duration.ofMillis(300), new Fault.Restart("n0")))));

    private static void addThenRead(SimulationRun<Msg> run) {
        var client = run.client();
        run.after(Duration.ofMillis(100), () -> client.call("n0", new Msg.Add(), SECOND));
        run.whenSettled(() -> client.call("n0", new Msg.Read(), SECOND)
                .whenDone(read -> assertThat(read.orThrow()).isEqualTo(new Msg.Total(1))));
    }

    private SimulationFailure failure() {
        return assertThrows(SimulationFailure.class, () -> simulation.test(ExplainedFailureTest::addThenRead));
    }

    @Test
    void sweepWithPagesShowsTheUnsyncedWriteAndWhatTheRestartForgot() {
        var failure = assertThrows(
                SimulationFailure.class,
                () -> simulation.pages(folder).sweep(1, 100, ExplainedFailureTest::addThenRead));

        var page = folder.resolve("seed-" + failure.seed() + ".html");
        assertThat(failure.getMessage())
                .containsSubsequence(
                        "n0: add from c1  (not synced before #4)",
                        "writes 1 byte to counts at 0  at ExplainedFailureTest.java:",
                        "fault: Crash[node=n0], until 0.300 s",
                        "forgets: total: 1 → 0",
                        page.toUri().toString());
        assertThat(page)
                .content()
                .contains("sets a timer of 1.000 s", "timer \\\"flush\\\"", "sync of counts completes");
    }

    @Test
    void pageThatCannotBeWrittenDoesNotHideTheFailure() throws IOException {
        var file = Files.createFile(folder.resolve("taken"));
        simulation.pages(file);

        assertThat(failure()).hasMessageContaining(file.toString()).hasCauseInstanceOf(AssertionError.class);
    }

    @Test
    void debuggerStopsOnceAtTheStepThatTheReportNumbers() {
        var step = Pattern.compile("#(\\d+) .* n0: read").matcher(failure().getMessage());
        assertThat(step.find()).isTrue();
        assertThat(stops).isEmpty();

        simulation.stopAtStep(Integer.parseInt(step.group(1)));
        var unused = failure();
        assertThat(stops).containsExactly(new Msg.Read());

        simulation.stopAtStep(9999);
        assertThat(failure()).hasMessageContaining("no step 9999");
    }

    @Test
    void crashIsThePointOfNoReturn() {
        var runner = new ScenarioRunner<>(simulation, ExplainedFailureTest::addThenRead);
        long seed = failure().seed();
        var failed = new Sweep.Seed<>(seed, runner.run(seed, false, false), false, Optional.empty());
        var patient = new Reporting(Optional.of(folder), Duration.ofHours(1), 0, OptionalInt.empty());
        var noShrinking = new ShrinkBudget(0, SECOND, Long.MAX_VALUE, line -> {});

        assertThat(runner.explain(failed, Optional.of(noShrinking), patient)).hasMessageContaining("◆ #3 ");
        assertThat(folder.resolve("seed-" + seed + ".html")).content().contains("-Dgyre.step=0:");
    }

    @Test
    void otherFuturesShareTheRandomNumbersOfThePastOnly() {
        var timeline = new Timeline();
        var rerun = Rerun.diverging(10, 0);
        var original = new RandomStreams(1).fork("network");
        var varied = new RandomStreams(1).varying(rerun).on(timeline).fork("network");

        timeline.advanceTo(10);
        assertThat(varied.nextLong()).isEqualTo(original.nextLong());
        timeline.advanceTo(11);
        assertThat(varied.nextLong()).isNotEqualTo(original.nextLong());
    }

    @Test
    void stepsOfProcessesAreInferredFromTheirMessages() {
        var story = new MessageStory();
        var add = new Letter("c1", "n0", "add", OptionalLong.of(1), OptionalLong.empty(), new Msg.Add());
        story.note(0, "partition");
        story.sent(1, 1, add);
        story.received(2, 1, add);
        story.logged(new NodeOutput.Line(3, "n0", "adding"));
        story.sent(4, 2, new Letter("n0", "n1", "total", OptionalLong.empty(), OptionalLong.empty(), new Msg.Total(1)));
        story.dropped(2, "partition");
        story.failed(5, "n1", "exited");

        assertThat(String.join("\n", story.lines(List.of("n0", "n1"), 0)))
                .containsSubsequence(
                        "partition", "n0: add from c1", "adding", "total {total: 1} to n1 (lost)", "exited");
    }

    @Test
    void errorReplyHasTheLinesOfTheServiceAndOfTheCheckThatThrewIt() {
        var refusing = Simulation.<Msg, String>of(Msg.class, node -> (event, network) -> {
            throw new RpcError(ErrorCode.ABORT, "no");
        });
        Scenario<Msg> read = run -> run.whenSettled(() -> {
            var reply = run.client().call("n0", new Msg.Read(), SECOND);
            run.check(() -> assertThat(reply.outcome().orThrow()).isNotNull());
        });

        assertThat(assertThrows(
                        SimulationFailure.class,
                        () -> refusing.nodes(1).chaos(SECOND).test(read)))
                .hasMessageContainingAll("(ExplainedFailureTest.java:", "to c1  at ExplainedFailureTest.java:");
        assertThat(new RpcError(ErrorCode.ABORT, "no").getStackTrace()).isEmpty();
    }
}
