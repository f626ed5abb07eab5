package dev.gyre.stream.table;

import dev.gyre.stream.api.CoProcessFunction;
import dev.gyre.stream.api.ListState;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.StateSpec;
import java.util.List;
import java.util.Map;

/**
 * An inner join without a bound in time. Each pair is emitted when its second record arrives, with the later of the two
 * timestamps, so neither the pairs nor their timestamps depend on the order of arrival.
 */
public record UnboundedJoin<K, L, R>() implements CoProcessFunction<K, L, R, Map.Entry<L, R>> {
    private static final StateSpec<ListState<Kept<?>>> LEFT = StateSpec.list("left");
    private static final StateSpec<ListState<Kept<?>>> RIGHT = StateSpec.list("right");

    /** A record that waits for partners. */
    public record Kept<T>(long time, T record) {}

    @Override
    public List<StateSpec<?>> states() {
        return List.of(LEFT, RIGHT);
    }

    @Override
    @SuppressWarnings("unchecked") // the state holds right records
    public void onLeft(L left, ProcessContext<K, Map.Entry<L, R>> context) {
        context.state(LEFT).add(new Kept<>(context.time(), left));
        for (var right : context.state(RIGHT)) {
            context.emit(Map.entry(left, (R) right.record()), Math.max(context.time(), right.time()));
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the state holds left records
    public void onRight(R right, ProcessContext<K, Map.Entry<L, R>> context) {
        context.state(RIGHT).add(new Kept<>(context.time(), right));
        for (var left : context.state(LEFT)) {
            context.emit(Map.entry((L) left.record(), right), Math.max(context.time(), left.time()));
        }
    }
}
