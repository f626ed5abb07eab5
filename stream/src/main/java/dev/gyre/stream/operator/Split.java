package dev.gyre.stream.operator;

import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

/**
 * One branch of {@code Stream.split}: it calls the router for each record, and passes on those routed to this branch.
 */
public final class Split extends Operator implements IntConsumer, FanOut.Selective {
    private final int branches;
    private final int branch;
    private final BiConsumer<Object, IntConsumer> router;
    private boolean isSelected;
    private long emitted;

    /**
     * Creates the operator for one branch.
     *
     * @param branches the number of branches
     * @param branch the index of this one
     */
    public Split(int branches, int branch, BiConsumer<Object, IntConsumer> router, Operator next) {
        super(next);
        this.branches = branches;
        this.branch = branch;
        this.router = router;
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        if (selects(value)) {
            emitted++;
            next.record(key, hash, value, time);
        }
    }

    @Override
    public void offer(Object key, int hash, Object value, long time, UnaryOperator<Object> copier) {
        if (selects(value)) {
            emitted++;
            next.record(key, hash, copier.apply(value), time);
        }
    }

    private boolean selects(Object value) {
        isSelected = false;
        try {
            router.accept(value, this);
        } catch (Exception | Error e) {
            throw RecordFailure.of(this, value, e);
        }
        return isSelected;
    }

    @Override
    public void accept(int chosen) {
        if (chosen < 0 || chosen >= branches) {
            throw new IllegalArgumentException("split: the router chose branch " + chosen
                    + ", but the branches are numbered from 0 to " + (branches - 1));
        }
        isSelected |= chosen == branch;
    }

    @Override
    public long recordsOut(long recordsIn) {
        return emitted;
    }
}
