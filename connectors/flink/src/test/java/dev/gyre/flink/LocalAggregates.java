package dev.gyre.flink;

import java.util.HashMap;
import java.util.Map;
import org.apache.flink.api.common.functions.AggregateFunction;
import org.apache.flink.runtime.taskexecutor.GlobalAggregateManager;

/** The global aggregates of a job manager, without a cluster. */
final class LocalAggregates implements GlobalAggregateManager {
    private final Map<String, Object> accumulators = new HashMap<>();

    @Override
    @SuppressWarnings("unchecked") // as in Flink's job manager
    public <I, A, O> O updateGlobalAggregate(String name, Object request, AggregateFunction<I, A, O> function) {
        var before = (A) accumulators.getOrDefault(name, function.createAccumulator());
        var after = function.add((I) request, before);
        accumulators.put(name, after);
        return function.getResult(after);
    }
}
