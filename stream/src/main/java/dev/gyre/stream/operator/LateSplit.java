package dev.gyre.stream.operator;

import java.util.function.UnaryOperator;

/** The two branches that follow an operator which marks late records as {@link LateRecord}s. */
public final class LateSplit {
    private LateSplit() {}

    /** The branch that passes on only the records that are not late. */
    public static final class OnTime extends Operator {
        private long dropped;

        public OnTime(Operator next) {
            super(next);
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            if (value instanceof LateRecord) {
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

    /**
     * The branch that passes on only the late records of one input, unwrapped. Any watermark would make them late
     * again, so it forwards only the final one. It declares itself idle instead, and is the only kind of input that
     * then holds back no downstream
     * watermark.
     */
    public static final class TooLate extends Operator implements FanOut.Selective {
        private final int side;
        private boolean isIdleSent;
        private long emitted;

        public TooLate(int side, Operator next) {
            super(next);
            this.side = side;
        }

        @Override
        public void record(Object key, int hash, Object value, long time) {
            if (value instanceof LateRecord(var late, int from) && from == side) {
                isIdleSent = false;
                emitted++;
                next.record(key, hash, late, time);
            }
        }

        /** Makes no copy, because no other branch passes on the same record. */
        @Override
        public void offer(Object key, int hash, Object value, long time, UnaryOperator<Object> copier) {
            record(key, hash, value, time);
        }

        @Override
        public void watermark(long time) {
            if (time == Long.MAX_VALUE) {
                next.watermark(time);
            } else {
                idle();
            }
        }

        /** Returns no limit, because this branch sends no watermarks that drift could be measured against. */
        @Override
        public long downstreamWatermark() {
            return Long.MAX_VALUE;
        }

        @Override
        public long highestDownstream() {
            return NO_TIME;
        }

        @Override
        public void partitionEvent(PartitionEvent event) {
            if (!(event instanceof PartitionEvent.Active)) { // this branch stays idle
                next.partitionEvent(event);
            }
            if (event instanceof PartitionEvent.Restart) {
                isIdleSent = false; // receivers forget it at a rescale
            }
        }

        @Override
        public void idle() {
            if (!isIdleSent) {
                isIdleSent = true;
                next.idle();
            }
        }

        @Override
        public void endBatch() {
            next.endBatch();
            idle();
        }

        @Override
        public long recordsOut(long recordsIn) {
            return emitted;
        }
    }
}
