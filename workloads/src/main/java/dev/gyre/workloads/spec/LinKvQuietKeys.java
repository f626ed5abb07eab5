package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.Keyed;
import dev.gyre.core.checker.RegisterModel.Cas;
import dev.gyre.core.checker.RegisterModel.Input;
import dev.gyre.core.checker.RegisterModel.Write;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The keys of {@code lin-kv} that have one operation at a time, and whose values the clients therefore know.
 *
 * <p>They reveal a node that retries a request with an unknown outcome. On a shared key, a delayed compare-and-set seldom
 * still matches, and other operations can explain almost any reply. On a quiet key it always matches, so if it is applied
 * and then tried again, the node answers with error 22, which nothing explains. If the node reports a failure although
 * the operation took effect, the next one is refused. Each key counts up from 0, and is abandoned after an unknown
 * outcome.
 */
final class LinKvQuietKeys {
    /** The first quiet key. The shared keys count up from 0, and do not get this far. */
    private static final long FIRST = 1_000_000;

    /** The number of idle keys to keep, so that workers still find one while a fault makes them abandon several. */
    private static final int IDLE_MIN = 3;

    private record Known(long key, long value) {}

    private final Deque<Known> idle = new ArrayDeque<>();
    private long nextKey = FIRST;

    /** Returns whether a key is a quiet one. */
    static boolean contains(long key) {
        return key >= FIRST;
    }

    /** Returns a write that creates a key, or empty if enough keys are idle. */
    Optional<Keyed<Long, Input<JsonNode>>> create() {
        return idle.size() < IDLE_MIN ? Optional.of(new Keyed<>(nextKey++, new Write<>(number(0)))) : Optional.empty();
    }

    /** Returns a compare-and-set that must succeed, or empty if no key is idle. */
    Optional<Keyed<Long, Input<JsonNode>>> increment() {
        return Optional.ofNullable(idle.poll())
                .map(known -> new Keyed<>(known.key, new Cas<>(number(known.value), number(known.value + 1))));
    }

    /** Called with the outcome of an operation on a quiet key. */
    void ended(Keyed<Long, Input<JsonNode>> keyed, Outcome<?> outcome) {
        boolean isOk = outcome instanceof Outcome.Ok;
        if (keyed.input() instanceof Write<JsonNode>(var value) && isOk) {
            idle.add(new Known(keyed.key(), value.longValue()));
        } else if (keyed.input() instanceof Cas<JsonNode>(var from, var to) && !(outcome instanceof Outcome.Unknown)) {
            idle.add(new Known(keyed.key(), (isOk ? to : from).longValue()));
        }
    }

    private static JsonNode number(long value) {
        return JsonNodeFactory.instance.numberNode(value);
    }
}
