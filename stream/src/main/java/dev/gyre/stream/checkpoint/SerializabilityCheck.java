package dev.gyre.stream.checkpoint;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.state.GroupSnapshotOutput;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/**
 * An early check that each operator's state can be serialized, made on its first keys. Otherwise an unregistered type
 * would be noticed only at the first snapshot, which may be at the end of the job.
 *
 * <p>The check runs after steps 1, 2, 4, 8 and so on. That is soon after the first record, and costs nearly nothing for
 * an operator that rarely gets one.
 */
public final class SerializabilityCheck implements GroupSnapshotOutput {
    private static final Logger log = SafeLogger.of(SerializabilityCheck.class);

    private final Types types;
    private final boolean arePeriodic;
    private final List<KeyedStateOperator<?>> unchecked;
    private final BytesOut bytes = new BytesOut();
    private long steps;
    private boolean hasWritten;

    /**
     * Creates the check.
     *
     * @param arePeriodic whether snapshots are periodic. If so, unserializable state fails the job; otherwise it is
     *     logged
     */
    public SerializabilityCheck(List<KeyedStateOperator<?>> operators, Types types, boolean arePeriodic) {
        this.unchecked = new ArrayList<>(operators);
        this.types = types;
        this.arePeriodic = arePeriodic;
    }

    /** Counts a step of the worker during which no snapshot was being written, and runs the check if it is due. */
    public void stepped() {
        steps++;
        if (Long.bitCount(steps) == 1 && !unchecked.isEmpty()) {
            unchecked.removeIf(this::check);
        }
    }

    private boolean check(KeyedStateOperator<?> operator) {
        if (!operator.types(types).keys().isEmpty()) {
            return true; // a snapshot has already serialized it
        }
        hasWritten = false;
        operator.beginSnapshot(this);
        try {
            boolean hasMore = true;
            while (hasMore && !hasWritten) {
                hasMore = operator.writeGroups(1);
            }
        } catch (IllegalArgumentException e) {
            var failure = new PermanentFailure(
                    operator.name(), "has state that cannot be stored in a snapshot: " + e.getMessage(), e);
            if (arePeriodic) {
                throw failure;
            }
            log.warn(
                    "{}. The job will fail at its first snapshot, at the latest when its input ends",
                    failure.getMessage());
            return true;
        } finally {
            operator.endSnapshot();
            bytes.clear();
        }
        return hasWritten;
    }

    @Override
    public boolean reuse(String operator, int group) {
        return false;
    }

    @Override
    public boolean isForSnapshot() {
        return false;
    }

    @Override
    public ValueWriter begin(String operator, int group) {
        hasWritten = true;
        return new ValueWriter(types, bytes, "state of \"" + operator + "\"");
    }

    @Override
    public int end() {
        return bytes.size();
    }
}
