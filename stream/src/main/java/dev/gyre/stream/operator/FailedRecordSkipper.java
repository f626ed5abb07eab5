package dev.gyre.stream.operator;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.FailedRecord;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.api.TransientFailure;
import dev.gyre.stream.errors.FailureShare;
import java.util.function.UnaryOperator;

/**
 * The implementation of {@code onError}: an operator that precedes a guarded operator and catches the failures of its
 * function.
 *
 * <p>Operators are chained by direct calls, so failures from further downstream pass through here as well. They are
 * recognized by their {@link RecordFailure} and rethrown. A failed record is counted, and is then either dropped or
 * sent past the guarded operator as a {@link Failed}. In the second case the stream forks into a {@link SuccessBranch}
 * and a {@link FailureBranch}.
 */
public final class FailedRecordSkipper extends FailureGuard {
    private final Operator downstream;
    private final boolean guardsSink;

    /** The wrapper that marks a failed record until it reaches the {@link FailureBranch}. */
    record Failed(FailedRecord<Object> record) {}

    private FailedRecordSkipper(
            Operator guarded, Operator downstream, boolean guardsSink, boolean diverts, FailureShare share) {
        super(guarded, diverts, share);
        this.downstream = downstream;
        this.guardsSink = guardsSink;
    }

    /**
     * Guards an operator.
     *
     * @param downstream the operator that follows {@code guarded}
     * @param diverts whether failed records are passed downstream rather than dropped
     */
    public static FailedRecordSkipper of(Operator guarded, Operator downstream, boolean diverts, FailureShare share) {
        return new FailedRecordSkipper(guarded, downstream, false, diverts, share);
    }

    /** Guards a sink and the operators leading to it, none of which calls a user function. */
    public static FailedRecordSkipper ofSink(Operator downstream, boolean diverts, FailureShare share) {
        return new FailedRecordSkipper(downstream, downstream, true, diverts, share);
    }

    /** Returns the value that stands for a failed record on its way to a {@link JoinFilter}. */
    public static Object failed(Object record, Throwable thrown) {
        return new Failed(new FailedRecord<>(record, thrown));
    }

    /** Returns the operator that {@code operator} guards, or {@code operator} itself if it is not a guard. */
    public static Operator unwrap(Operator operator) {
        return operator instanceof FailedRecordSkipper guard ? guard.next : operator;
    }

    /** Returns whether {@code operator} guards another vertex of the graph, whose name it shares. */
    public static boolean isSeparateGuard(Operator operator) {
        return operator instanceof SourceGuard
                || operator instanceof JoinFilter
                || (operator instanceof FailedRecordSkipper guard && guard.guardsSink);
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        share.add(1);
        try {
            next.record(key, hash, value, time);
        } catch (RecordFailure failure) {
            skip(failure, key, hash, time);
        }
    }

    @SuppressWarnings("ReferenceEquality") // operators are compared by identity
    private void skip(RecordFailure failure, Object key, int hash, long time) {
        boolean isFromGuarded =
                failure.operator().filter(operator -> operator == next).isPresent();
        if (!guardsSink && !isFromGuarded && !failure.isFromGuardedFunction()) {
            throw failure;
        }
        if (isFatal(failure.thrown())) {
            throw RecordFailure.attributedTo(this, failure);
        }
        var failed = new FailedRecord<>(failure.record(), failure.thrown());
        countFailure(failed);
        if (diverts) {
            downstream.record(key, hash, new Failed(failed), time);
        }
    }

    /**
     * Returns whether a failure is not the fault of one record, such as a full heap or disk, and so must not be
     * skipped.
     */
    public static boolean isFatal(Throwable thrown) {
        return (thrown instanceof VirtualMachineError && !(thrown instanceof StackOverflowError))
                || thrown instanceof StorageException
                || TransientFailure.isIn(thrown)
                || PermanentFailure.in(thrown).isPresent();
    }

    @Override
    public long recordsOut(long recordsIn) {
        return (guardsSink ? recordsIn : next.recordsOut(recordsIn - failedRecords())) + divertedRecords();
    }

    @Override
    public long lateRecords() {
        return guardsSink ? 0 : next.lateRecords();
    }

    @Override
    public long currentWatermark(long inputWatermark) {
        return guardsSink ? inputWatermark : next.currentWatermark(inputWatermark);
    }

    /**
     * The guard for a join, which follows the join instead of preceding it. One record can produce many pairs, so the
     * join function is wrapped to return a {@link Failed} for each failing pair, and this operator counts those. Lookups and process functions, whose records may fail long after they have entered, use it too.
     */
    public static final class JoinFilter extends FailureGuard {

        public JoinFilter(Operator next, boolean diverts, FailureShare share) {
            super(next, diverts, share);
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            share.add(1);
            if (value instanceof Failed(var failed)) {
                countFailure(failed);
                if (!diverts) {
                    return;
                }
            }
            next.record(key, hash, value, time);
        }

        @Override
        public long recordsOut(long recordsIn) {
            return recordsIn - failedRecords() + divertedRecords();
        }
    }

    /** The guard for a source, which directly follows it and takes the input that it rejects. */
    public static final class SourceGuard extends FailureGuard {

        public SourceGuard(Operator next, boolean diverts, FailureShare share) {
            super(next, diverts, share);
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            share.add(1);
            next.record(key, hash, value, time);
        }

        /** Skips or diverts the input, unless {@code cause} is not the fault of one record. */
        void reject(RawRecord input, Throwable cause) {
            if (isFatal(cause)) {
                throw RecordFailure.of(this, input, cause);
            }
            var failed = new FailedRecord<Object>(input, cause);
            share.add(1);
            countFailure(failed);
            if (diverts) {
                next.record(NO_KEY, 0, new Failed(failed), NO_TIME);
            }
        }

        @Override
        public long recordsOut(long recordsIn) {
            return recordsIn + divertedRecords();
        }
    }

    /** The branch that passes on only the records that have not failed. */
    public static final class SuccessBranch extends Operator {
        private long dropped;

        public SuccessBranch(Operator next) {
            super(next);
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            if (value instanceof Failed) {
                dropped++;
            } else {
                next.record(key, hash, value, time);
            }
        }

        @Override
        public long recordsOut(long recordsIn) {
            return recordsIn - dropped;
        }
    }

    /** The branch that passes on only the failed records, each as a {@link FailedRecord}. */
    public static final class FailureBranch extends Operator implements FanOut.Selective {
        private long emitted;

        public FailureBranch(Operator next) {
            super(next);
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            if (value instanceof Failed(var failed)) {
                emitted++;
                next.record(key, hash, failed, time);
            }
        }

        /** Copies nothing, because no other branch passes a failed record on. */
        @Override
        public void offer(Object key, int hash, Object value, long time, UnaryOperator<Object> copier) {
            record(key, hash, value, time);
        }

        @Override
        public long recordsOut(long recordsIn) {
            return emitted;
        }
    }
}
