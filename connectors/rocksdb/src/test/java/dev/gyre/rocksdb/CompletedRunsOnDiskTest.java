package dev.gyre.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.rocksdb.DrivenOperator.Emitted;
import dev.gyre.rocksdb.DrivenOperator.Snapshot;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.graph.TimeOperators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.DiscardedWindows;
import dev.gyre.stream.operator.NoticeSource;
import dev.gyre.stream.state.HeapBackend;
import dev.gyre.stream.window.Aggregates;
import dev.gyre.stream.window.WindowSettings;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares windows whose input ends and continues at random points, on the heap and on disk, with a single run. */
class CompletedRunsOnDiskTest {
    private static final int STEPS = 300;
    private static final Types TYPES = Types.builtIn();

    private Disks disks;

    enum Kind {
        TUMBLING(windows(new Windows.Aligned(40, 40), 0, Aggregate.toList())),
        LATE_TUMBLING(windows(new Windows.Aligned(40, 40), 25, Aggregate.toList())),
        SLIDING(windows(new Windows.Aligned(100, 15), 0, Aggregate.toList())),
        SLICED(windows(new Windows.Aligned(100, 15), 0, new Aggregates.Count<>())),
        LATE_SLICED(windows(new Windows.Aligned(90, 30), 25, new Aggregates.Count<>())),
        SESSIONS(windows(new Windows.Session(12), 0, Aggregate.toList())),
        JOIN(TimeOperators.join(
                WindowSettings.of("test", 0, false),
                new Windows.Aligned(60, 30),
                (left, right) -> List.of(left, right)));

        @SuppressWarnings("ImmutableEnumChecker") // it only creates operators
        final Vertex.PortsFactory factory;

        Kind(Vertex.PortsFactory factory) {
            this.factory = factory;
        }
    }

    private static Vertex.PortsFactory windows(Windows windows, long lateness, Aggregate<?, ?, ?> aggregate) {
        var factory = TimeOperators.windows(WindowSettings.of("test", lateness, false), windows, aggregate);
        return (site, next) -> List.of(factory.create(site, next));
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        disks = new Disks(directory);
    }

    @AfterEach
    void close() {
        disks.close();
    }

    private DrivenOperator create(Kind kind, int groups, boolean isOnDisk) {
        var backend = isOnDisk ? disks.worker(8 << 10, TYPES).backend() : new HeapBackend(TYPES);
        var driven = new DrivenOperator(kind.factory, groups, backend, TYPES);
        driven.operator.setRuns(DiscardedWindows.NONE, true);
        return driven;
    }

    /** Ends the input, and returns the operator of the next run, which may have other key groups and other storage. */
    private DrivenOperator nextRun(Kind kind, DrivenOperator current, List<Emitted> output, Random random) {
        current.operator.watermark(Long.MAX_VALUE);
        output.addAll(current.take());
        assertThat(((NoticeSource) current.operator).notices()).isEmpty();
        var next = create(kind, 2 << random.nextInt(2), random.nextInt(3) == 0);
        var onHeap = create(kind, current.groups(), false);
        onHeap.takeOver(current);
        var snapshot = new Snapshot(TYPES, Optional.empty(), Optional.empty());
        onHeap.operator.beginSnapshot(snapshot);
        assertThat(onHeap.operator.writeGroups(Integer.MAX_VALUE)).isFalse();
        if (next.groups() == current.groups()) {
            next.restore(snapshot, false);
        } else {
            next.rekey(snapshot);
        }
        return next;
    }

    /** Returns the last result of each key and start of a window, or for a join all pairs. */
    private static Map<String, String> lastResults(Kind kind, List<Emitted> output) {
        var last = new TreeMap<String, String>();
        for (var result : output) {
            var window = kind == Kind.JOIN ? result : result.value().split(",", -1)[0];
            last.put(result.key() + " " + window, result.value());
        }
        return last;
    }

    @ParameterizedTest
    @EnumSource
    @Sweep
    @EveryCommit
    void lastResultsAreThoseOfOneRunAndNoneIsRepeated(Kind kind) {
        Seeds.of(4, 40).forEachRandom(random -> {
            var whole = create(kind, 2, false).open();
            var cut = create(kind, 2, false).open();
            var output = new ArrayList<Emitted>();
            long time = 1000;
            for (long step = 0; step < STEPS; step++) {
                time += random.nextInt(4);
                long watermark = time - 20;
                boolean hasLateness = kind == Kind.LATE_TUMBLING || kind == Kind.LATE_SLICED;
                long own = kind == Kind.SESSIONS ? time : time - random.nextInt(hasLateness ? 45 : 20);
                long key = random.nextInt(5);
                boolean isRight = random.nextBoolean();
                for (var target : List.of(whole, cut)) {
                    target.operator.watermark(watermark);
                    target.record(isRight, key, step, own);
                }
                if (random.nextInt(25) == 0) {
                    cut = nextRun(kind, cut, output, random);
                    cut.operator.watermark(watermark);
                }
            }
            whole.operator.watermark(Long.MAX_VALUE);
            var last = nextRun(kind, cut, output, random);
            last.operator.watermark(Long.MAX_VALUE);
            last.operator.watermark(time + 1000);

            assertThat(last.take()).as("the output of a run without input").isEmpty();
            assertThat(last.operator.stateEntries()).isZero();
            assertThat(output).doesNotHaveDuplicates();
            assertThat(lastResults(kind, output)).isNotEmpty().isEqualTo(lastResults(kind, whole.take()));
            disks.close();
        });
    }
}
