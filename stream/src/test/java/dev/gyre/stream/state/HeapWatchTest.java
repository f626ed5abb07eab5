package dev.gyre.stream.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.exchange.KeyHash;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Checks when an exhausted heap is detected, and which operator is blamed for it. */
class HeapWatchTest {
    private static final long MEGABYTE = 1 << 20;

    private static final class FakeHeap implements HeapGauge.Heap {
        double used;
        boolean hasReserve;
        HeapGauge.Reading reading = new HeapGauge.Reading(0, 0, 0);

        @Override
        public double used() {
            return used;
        }

        @Override
        public HeapGauge.Reading read() {
            return reading;
        }

        @Override
        public boolean reserve() {
            hasReserve = used < 0.98;
            return hasReserve;
        }

        @Override
        public boolean isReserveFreed() {
            return !hasReserve;
        }
    }

    private record Sized(String name, long bytes) implements SizedState {
        @Override
        public long estimateBytes(Types types) {
            return bytes;
        }
    }

    private static final List<Sized> LARGE = List.of(new Sized("small", MEGABYTE), new Sized("large", 20 * MEGABYTE));
    private static final List<Sized> TINY = List.of(new Sized("tiny", 1000));

    private final FakeHeap heap = new FakeHeap();
    private final HeapGauge gauge = new HeapGauge(heap);

    private HeapWatch watch() {
        return new HeapWatch(Types.builtIn(), gauge, 64 * MEGABYTE, HeapWatch.ADVICE_ON_HEAP);
    }

    private long examine(double used, long nowMillis, long collections, long collectingMillis) {
        heap.used = used;
        heap.reading = new HeapGauge.Reading(nowMillis, collections, collectingMillis);
        return gauge.examine();
    }

    @Test
    void theWorkerWithMuchStateFailsWhenTheReserveIsFreed() {
        var innocent = watch();
        var guilty = watch();
        examine(0.6, 0, 1, 0);
        heap.hasReserve = false;
        heap.used = 0.96;
        assertThatCode(() -> innocent.check(() -> TINY)).doesNotThrowAnyException();
        assertThatThrownBy(() -> guilty.check(() -> LARGE))
                .isInstanceOf(PermanentFailure.class)
                .hasMessageStartingWith("\"large\" has the largest state")
                .hasMessageContainingAll("64 MB", "\"large\" 20.0 MB, \"small\" 1.0 MB", "-Xmx");
    }

    @Test
    void aReserveThatIsFreedWhileThereIsRoomIsRenewed() {
        examine(0.6, 0, 1, 0);
        heap.hasReserve = false;
        assertThat(examine(0.6, 1, 2, 0)).isZero();
        assertThat(heap.hasReserve).isTrue();
    }

    @Test
    void aHeapThatFillsBetweenTwoCollectionsStillRaisesAnAlarm() {
        examine(0.38, 0, 1, 0);
        assertThat(examine(0.86, 1, 2, 0)).isZero();
        heap.hasReserve = false;
        assertThat(examine(0.95, 2, 3, 0)).isOne();
        assertThat(heap.hasReserve).as("the room is left for reporting").isFalse();
    }

    @Test
    void aHeapWithoutRoomForTheReserveRaisesAnAlarm() {
        assertThat(examine(0.99, 0, 1, 0)).isOne();
    }

    @Test
    void onlySustainedCollectionsInAFullHeapRaiseAnAlarm() {
        examine(0.95, 0, 0, 0);
        assertThat(examine(0.95, 6_000, 50, 3_000)).as("half of the time").isZero();
        assertThat(examine(0.95, 16_000, 51, 13_000)).as("one long pause").isZero();
        examine(0.3, 17_000, 60, 14_000);
        assertThat(examine(0.95, 23_000, 90, 20_000)).as("room in between").isZero();
        assertThat(examine(0.95, 29_000, 120, 25_900)).isOne();
    }

    @Test
    void anOutOfMemoryErrorIsBlamedOnStateOnlyIfItConcernsTheHeapAndThereIsMuchState() {
        var ofHeap = new IllegalStateException(new OutOfMemoryError("Java heap space"));
        var ofThreads = new IllegalStateException(new OutOfMemoryError("unable to create native thread"));
        assertThat(watch().explain(ofHeap, LARGE))
                .hasMessageStartingWith("\"large\"")
                .hasCause(ofHeap);
        assertThat(watch().explain(ofHeap, TINY)).isSameAs(ofHeap);
        assertThat(watch().explain(ofThreads, LARGE)).isSameAs(ofThreads);
    }

    @Test
    void theSizeOfManyGroupsIsExtrapolatedFromTheFirst() {
        var text = "x".repeat(100_000);
        var groups = LongStream.range(0, 1000)
                .mapToObj(key -> {
                    var table = new HeapBackend(Types.builtIn()).newTable();
                    table.put(key, KeyHash.of(key), text);
                    return table;
                })
                .toList();
        assertThat(SizeEstimate.of(groups, Types.builtIn())).isBetween(100_000_000L, 100_100_000L);
    }
}
