package dev.gyre.stream.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.api.AsyncOptions;
import dev.gyre.stream.api.PermanentFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The retries and the order of one worker's lookup, on a clock that the test moves. */
class AsyncLookupTest {
    private static final AsyncOptions TWO_CALLS = AsyncOptions.of(2, Duration.ofNanos(100));

    private final List<String> output = new ArrayList<>();

    /** The attempts so far, each under its record and the time at which it began. */
    private final Map<String, CompletableFuture<Object>> attempts = new LinkedHashMap<>();

    private long now;

    private AsyncLookup lookup(AsyncOptions options, String... records) {
        Function<Object, CompletionStage<?>> function =
                record -> attempts.computeIfAbsent(record + "@" + now, first -> new CompletableFuture<>());
        var lookup = new AsyncLookup(new AsyncLookup.Settings("it", options, true), 2, function, new Terminal() {
            @Override
            public void record(Object key, int hash, Object value, long time) {
                output.add(
                        value instanceof FailedRecordSkipper.Failed(var failed)
                                ? failed.exception().getClass().getSimpleName()
                                : value.toString());
            }

            @Override
            public void watermark(long time) {
                output.add("watermark " + time);
            }
        });
        lookup.open(0);
        for (var record : records) {
            lookup.record("key", 0, record, 10);
        }
        lookup.watermark(10);
        return advance(lookup, 0);
    }

    private AsyncLookup advance(AsyncLookup lookup, long time) {
        now = time;
        lookup.call(now);
        lookup.emit(10);
        lookup.forwardTime();
        return lookup;
    }

    private CompletableFuture<Object> attempt(String name) {
        return Objects.requireNonNull(attempts.get(name), name);
    }

    @Test
    void retriesWaitTwiceAsLongEachTimeAndKeepTheirPlaceAmongTheCalls() {
        var lookup = lookup(AsyncOptions.of(1, Duration.ofNanos(100)).withRetries(2, Duration.ofNanos(10)), "a", "b");
        attempt("a@0").completeExceptionally(new IOException());
        assertThat(advance(lookup, 5).wakeAt()).isEqualTo(15);
        assertThat(advance(lookup, 15).wakeAt()).isEqualTo(115);
        assertThat(advance(lookup, 115).wakeAt()).isEqualTo(135);
        advance(lookup, 135);
        attempt("a@135").completeExceptionally(new IllegalStateException());
        advance(lookup, 140);

        assertThat(attempts).containsOnlyKeys("a@0", "a@15", "a@135", "b@140");
        assertThat(output).containsExactly("IllegalStateException");
    }

    @Test
    void answerToAnAttemptThatHasTimedOutIsIgnored() {
        var lookup = advance(lookup(TWO_CALLS.withRetries(1, Duration.ZERO), "a"), 100);
        attempt("a@0").complete("stale");
        advance(lookup, 101);
        attempt("a@100").complete("fresh");
        advance(lookup, 102);

        assertThat(output).containsExactly("fresh", "watermark 10");
    }

    @Test
    void onlyMatchingFailuresAreRetriedAndNeverAPermanentOne() {
        var options = TWO_CALLS.withRetries(5, Duration.ZERO).retryingIf(failure -> !(failure instanceof IOException));
        var lookup = lookup(options, "a", "b");
        attempt("a@0").completeExceptionally(new IOException());
        attempt("b@0").completeExceptionally(new PermanentFailure("it", "is broken"));

        assertThatThrownBy(() -> advance(lookup, 1)).hasRootCauseInstanceOf(PermanentFailure.class);
        assertThat(attempts).containsOnlyKeys("a@0", "b@0");
        assertThat(output).containsExactly("IOException");
    }

    @Test
    void unorderedResultOvertakesASlowCallButTheWatermarkDoesNot() {
        var lookup = lookup(TWO_CALLS.unordered(), "slow", "quick");
        attempt("quick@0").complete("second");
        assertThat(advance(lookup, 1).stateEntries()).isOne();
        assertThat(output).containsExactly("second");
        attempt("slow@0").complete("first");
        advance(lookup, 2);

        assertThat(output).containsExactly("second", "first", "watermark 10");
    }

    @Test
    void delayStopsDoublingAtAMinute() {
        var options = TWO_CALLS.withRetries(Integer.MAX_VALUE, Duration.ofSeconds(20));
        assertThat(List.of(1, 2, 3, 1_000_000))
                .map(failed -> options.retryDelay(failed, new IOException())
                        .orElseThrow()
                        .toSeconds())
                .containsExactly(20L, 40L, 60L, 60L);
    }
}
