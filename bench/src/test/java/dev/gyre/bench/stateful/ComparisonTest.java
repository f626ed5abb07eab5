package dev.gyre.bench.stateful;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.bench.nexmark.queries.Query;
import dev.gyre.bench.stateful.engine.Digest;
import dev.gyre.bench.stateful.engine.Engine;
import dev.gyre.bench.stateful.engine.LargeState;
import dev.gyre.bench.stateful.engine.Meter;
import dev.gyre.bench.stateful.tables.Shop;
import dev.gyre.stream.api.Change;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ComparisonTest {
    private static final Workload QUERY = new Workload.Nexmark(Query.Q18, 100);

    private static Digest digest(Object... results) {
        Meter.reset();
        var tally = Meter.newTally();
        List.of(results).forEach(tally::add);
        return Meter.digest();
    }

    /** Returns whether a run passes in which the contenders report these digests. */
    private static boolean passes(Workload workload, Digest... digests) {
        var contenders = List.of(Contender.GYRE, Contender.FLINK);
        var comparison =
                new Comparison(contenders, List.of(workload), new PrintStream(OutputStream.nullOutputStream()));
        var phases = List.of(new Workload.Phase(workload.name(), 100, new Meter.Span(1, 2, 3, 4)));
        for (int i = 0; i < digests.length; i++) {
            comparison.add(contenders.get(i), new Run.Result(phases, 0, digests[i], 0));
        }
        return comparison.finish();
    }

    @Test
    void onlyTheFinalTableOfAnUpdatingResultCounts() {
        var updated = digest(Change.insert("a"), Change.insert("x"), Change.update("a", "b"));
        assertThat(passes(QUERY, updated, digest("x", "b"))).isTrue();
        assertThat(passes(QUERY, updated, digest("x", "a"))).isFalse();
    }

    @Test
    void aContenderWithoutAResultFailsTheRun() {
        assertThat(passes(QUERY, digest("a"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theJobOnTablesEqualsThePlainLoop(boolean isCombined, @TempDir Path folder) throws Exception {
        var workload = new Workload.Tables(new Shop(500, 30_000), Engine.Storage.HEAP, isCombined);
        var expected = workload.expected().orElseThrow();
        assertThat(expected.rows()).isGreaterThan(5_000);

        Meter.reset();
        workload.run(Contender.GYRE.engine(new Engine.Setup(2, Duration.ofSeconds(1), 0, 0)), folder);
        assertThat(Meter.digest()).isEqualTo(expected);
    }

    @Test
    void largeStateMustEqualThePlainComputation() {
        var input = new LargeState(10, 50);
        var workload = new Workload.OnDisk(input);
        assertThat(passes(workload, input.expected(), input.expected())).isTrue();
        var other = new LargeState(11, 49).expected();
        assertThat(passes(workload, other, other)).isFalse();
    }
}
