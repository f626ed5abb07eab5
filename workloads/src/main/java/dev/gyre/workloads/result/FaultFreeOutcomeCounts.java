package dev.gyre.workloads.result;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.engine.RunResult;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Counts the outcomes of the operations that ran entirely while no fault was active. This includes the time in which
 * nodes recover from a healed fault.
 *
 * @param ok the successful operations
 * @param refused the operations rejected because of the stored value, such as a missing key or a failed compare-and-set
 * @param failed the operations that failed for another reason
 * @param unknown the operations with an unknown outcome
 */
public record FaultFreeOutcomeCounts(int ok, int refused, int failed, int unknown) {
    /** The counts of no operations. */
    public static final FaultFreeOutcomeCounts NONE = new FaultFreeOutcomeCounts(0, 0, 0, 0);

    /** The error codes that describe the stored value and do not indicate a problem. */
    static final Set<ErrorCode> REFUSALS =
            Set.of(ErrorCode.KEY_DOES_NOT_EXIST, ErrorCode.KEY_ALREADY_EXISTS, ErrorCode.PRECONDITION_FAILED);

    /** Counts the fault-free operations of a run. */
    public static <I, O> FaultFreeOutcomeCounts of(RunResult<I, O> run) {
        var stretches = stretches(run.events());
        var calm = NONE;
        for (var operation : run.history()) {
            var stretch = stretches.floorEntry(operation.invokedNanos());
            if (stretch != null && operation.completedNanos() <= stretch.getValue()) {
                calm = calm.plus(of(operation));
            }
        }
        return calm;
    }

    private static FaultFreeOutcomeCounts of(Operation<?, ?> operation) {
        return switch (operation.outcome()) {
            case Outcome.Ok<?> ok -> new FaultFreeOutcomeCounts(1, 0, 0, 0);
            case Outcome.Failed<?>(var error) ->
                REFUSALS.contains(error.code())
                        ? new FaultFreeOutcomeCounts(0, 1, 0, 0)
                        : new FaultFreeOutcomeCounts(0, 0, 1, 0);
            case Outcome.Unknown<?> unknown -> new FaultFreeOutcomeCounts(0, 0, 0, 1);
        };
    }

    /** Returns the fault-free periods, as a map from start time to end time. */
    private static NavigableMap<Long, Long> stretches(List<HistoryEvent> events) {
        var ends = new TreeMap<Long, Long>();
        ends.put(0L, Long.MAX_VALUE);
        var faults = new HashSet<String>();
        for (var event : events) {
            if (event.isNemesis()) {
                if (event.startsFault()) {
                    if (faults.isEmpty()) {
                        ends.put(ends.lastKey(), event.atNanos());
                    }
                    faults.add(event.fault());
                } else if (faults.remove(event.fault()) && faults.isEmpty()) {
                    ends.put(event.atNanos(), Long.MAX_VALUE);
                }
            }
        }
        return ends;
    }

    /** Returns the sum of these counts and {@code other}. */
    public FaultFreeOutcomeCounts plus(FaultFreeOutcomeCounts other) {
        return new FaultFreeOutcomeCounts(
                ok + other.ok, refused + other.refused, failed + other.failed, unknown + other.unknown);
    }

    /** Returns the total number of operations. */
    public int count() {
        return ok + refused + failed + unknown;
    }

    /** Returns the fraction that succeeded, or 1 without operations. */
    public double okFraction() {
        return count() == 0 ? 1 : (double) ok / count();
    }

    /** Returns the fraction that succeeded or was rejected because of the stored value, or 1 without operations. */
    public double answeredFraction() {
        return count() == 0 ? 1 : (double) (ok + refused) / count();
    }

    SequencedMap<String, Object> toMap() {
        var map = new LinkedHashMap<String, Object>();
        map.put("count", count());
        map.put("ok-count", ok);
        map.put("refused-count", refused);
        map.put("fail-count", failed);
        map.put("info-count", unknown);
        map.put("ok-fraction", okFraction());
        map.put("answered-fraction", answeredFraction());
        return map;
    }
}
