package dev.gyre.stream.operator;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.FailedRecord;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.exchange.Numbers;
import java.util.Optional;

/** Lets records go at which the function of the operator behind it throws. What operators behind that one throw is none of its business. */
public final class FailedRecordSkipper extends Operator implements OperatorWarningProvider {
    private final Operator behind;
    private final boolean isOfAll;
    private final Losses losses;

    /** A record that has failed, on its way to where such go. */
    record Failed(FailedRecord<Object> record) {}

    private FailedRecordSkipper(Operator guarded, Operator behind, boolean isOfAll, boolean sends) {
        super(guarded);
        this.behind = behind;
        this.isOfAll = isOfAll;
        this.losses = new Losses(sends);
    }

    /**
     * Guards an operator.
     *
     * @param behind what follows the operator
     * @param sends whether failed records go on, to be told apart by {@link Passed} and {@link Fallen}; else they are dropped
     */
    public static FailedRecordSkipper of(Operator guarded, Operator behind, boolean sends) {
        return new FailedRecordSkipper(guarded, behind, false, sends);
    }

    /** Guards a sink and all that is between, which calls no function. */
    public static FailedRecordSkipper ofSink(Operator behind, boolean sends) {
        return new FailedRecordSkipper(behind, behind, true, sends);
    }

    /** An operator, or the one that is guarded by it. */
    public static Operator behind(Operator operator) {
        return operator instanceof FailedRecordSkipper guard ? guard.next : operator;
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        try {
            next.record(key, hash, value, time);
        } catch (RecordFailure failure) {
            letGo(failure, key, hash, time);
        }
    }

    @SuppressWarnings("ReferenceEquality") // it is about this very operator
    private void letGo(RecordFailure failure, Object key, int hash, long time) {
        boolean isOfNext =
                failure.operator().filter(operator -> operator == next).isPresent();
        if (!isOfAll && !isOfNext && !failure.isOfFunction()) {
            throw failure;
        }
        if (isNoMatterOfRecords(failure.thrown())) {
            throw RecordFailure.anew(this, failure);
        }
        var failed = new FailedRecord<>(failure.record(), failure.thrown());
        losses.add(failed);
        if (losses.sends) {
            behind.record(key, hash, new Failed(failed), time);
        }
    }

    /** Whether others would fail as well: too little memory, a full disk, and what is said to end the job. */
    static boolean isNoMatterOfRecords(Throwable thrown) {
        return (thrown instanceof VirtualMachineError && !(thrown instanceof StackOverflowError))
                || thrown instanceof StorageException
                || PermanentFailure.in(thrown).isPresent();
    }

    @Override
    public Optional<Notice> notice() {
        return losses.notice();
    }

    /** How many records were let go, and the last of them. */
    private static final class Losses {
        final boolean sends;
        private long count;
        private String last = "";

        Losses(boolean sends) {
            this.sends = sends;
        }

        void add(FailedRecord<Object> failed) {
            count++;
            last = DisplayText.of(failed.record()) + "\", " + DisplayText.of(failed.exception());
        }

        Optional<Notice> notice() {
            return count == 0
                    ? Optional.empty()
                    : Optional.of(new Notice(
                            count,
                            (sends ? "failed and went another way" : "failed and were left out") + ", the last one \""
                                    + last));
        }
    }

    /** Finds those that have failed among what an operator gives on, where no record is at fault alone: pairs of a join. */
    public static final class Sieve extends Operator implements OperatorWarningProvider {
        private final Losses losses;

        /** @param sends see {@link FailedRecordSkipper#of} */
        public Sieve(Operator next, boolean sends) {
            super(next);
            this.losses = new Losses(sends);
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            if (value instanceof Failed(var failed)) {
                losses.add(failed);
                if (!losses.sends) {
                    return;
                }
            }
            next.record(key, hash, value, time);
        }

        @Override
        public Optional<Notice> notice() {
            return losses.notice();
        }
    }

    /** The way of those that have not failed. */
    public static final class Passed extends Operator {
        /** Lets records through that have not failed. */
        public Passed(Operator next) {
            super(next);
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            if (!(value instanceof Failed)) {
                next.record(key, hash, value, time);
            }
        }

        @Override
        public void numbers(Numbers numbers) {
            next.numbers(numbers);
        }
    }

    /** The way of those that have. */
    public static final class Fallen extends Operator {
        /** Lets failed records through, as {@link FailedRecord}. */
        public Fallen(Operator next) {
            super(next);
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            if (value instanceof Failed(var failed)) {
                next.record(key, hash, failed, time);
            }
        }

        @Override
        public void numbers(Numbers numbers) {}
    }
}
