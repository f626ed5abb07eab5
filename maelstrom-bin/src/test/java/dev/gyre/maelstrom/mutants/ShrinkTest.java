package dev.gyre.maelstrom.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.core.search.Program;
import dev.gyre.core.search.Shrinker;
import dev.gyre.examples.echo.EchoNode;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import dev.gyre.workloads.engine.Script;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Failing runs become small and still fail by the same anomaly. {@link ShrinkBenchmark} looks at a mutant of each workload. */
@Execution(ExecutionMode.CONCURRENT)
class ShrinkTest {
    @ParameterizedTest
    @CsvSource({
        "lin-kv, a register of its own on each node",
        "broadcast, forgets all at a crash",
        "kafka, each node owns every key"
    })
    @Slow
    void aTenthOfTheEventsIsLeftAndFailsByTheSameAnomaly(String workload, String name) {
        var mutant = Hunt.mutants().stream()
                .filter(one -> one.workload().equals(workload) && one.name().equals(name))
                .findFirst()
                .orElseThrow();

        var one = ShrinkBenchmark.shrink(mutant);

        var story = ShrinkBenchmark.steps(one.shrunk());
        assertThat(one.share()).as(String.join("\n", story)).isLessThan(0.1);
        assertThat(one.replays()).isTrue();
        assertThat(story).anyMatch(line -> line.contains("►")).hasSizeLessThan(50);
    }

    private static ShrinkBudget runs(int count) {
        return new ShrinkBudget(count, Duration.ofHours(1), Long.MAX_VALUE, line -> {});
    }

    @Test
    @EveryCommit
    void everyAttemptIsTakenFromTheBudget() {
        var runs = new AtomicInteger();
        var program = new Program<EchoNode.Msg, Void>(EchoNode.Msg.class, node -> {
            runs.addAndGet(node.nodeId().equals(node.nodeIds().getFirst()) ? 1 : 0);
            return (event, network) -> {
                throw new IllegalStateException("broken");
            };
        });
        var subject = Bed.subject("echo", program, 1);
        var before = subject.run(Optional.empty());

        for (int budget : List.of(0, 3)) {
            runs.set(0);
            assertThat(subject.failed(Optional.empty(), before)
                            .shrink(Optional.empty(), runs(budget))
                            .isPresent())
                    .isEqualTo(budget > 0);
            assertThat(runs).hasValue(budget);
        }
    }

    @Test
    @EveryCommit
    void shorterScriptThatCausesAStormIsNotKept() {
        // The first node fails at a fixed time, and is very busy before that unless it has had four requests.
        var program = new Program<EchoNode.Msg, String>(EchoNode.Msg.class, node -> {
            var requests = new AtomicInteger();
            if (node.nodeId().equals(node.nodeIds().getFirst())) {
                node.timers().after(Duration.ofSeconds(4), "check");
                node.timers().after(Duration.ofSeconds(5), "fail");
            }
            return (event, network) -> {
                if (event instanceof Event.Received(var message)
                        && message.payload() instanceof EchoNode.Msg.Echo(var text)) {
                    requests.incrementAndGet();
                    network.reply(message.request(), new EchoNode.Msg.EchoOk(text));
                } else if (event instanceof Event.Signal(var signal) && signal.equals("fail")) {
                    throw new IllegalStateException("broken");
                } else if (requests.get() < 4) {
                    node.timers().after(Duration.ofNanos(5_000), "check");
                }
            };
        });
        var subject = Bed.subject("echo", program, 2);
        var withoutFaults = subject.run(Optional.empty()).script().withFaults(List.of());
        var before = subject.run(Optional.of(withoutFaults));

        var after = subject.failed(Optional.empty(), before)
                .shrink(Optional.empty(), runs(15))
                .orElseThrow()
                .trial();

        assertThat(before.steps()).isLessThan(10_000);
        assertThat(after.steps()).isLessThan(before.steps());
    }

    @Test
    void longOutageThatIsNeededIsShortened() {
        var outage = new ScheduledFault(Faults.LONG_OUTAGE, List.of("90000"), 0, 1);
        var script = new Script(List.of("n0"), 1, 10, false, List.of(outage), List.of());

        var smallest = Shrinker.shrink(
                script,
                tried -> tried.faults().stream().anyMatch(fault -> Faults.outageSeconds(fault) > 25),
                runs(100));

        assertThat(smallest.faults()).map(Faults::outageSeconds).containsExactly(30.0);
    }
}
