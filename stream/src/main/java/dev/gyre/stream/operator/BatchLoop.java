package dev.gyre.stream.operator;

import dev.gyre.stream.exchange.Batch;

/**
 * The loop that feeds batches from an exchange into an operator chain, and in which a worker spends most of its time.
 */
public interface BatchLoop {
    /**
     * Passes the records from index {@code from} up to, but not including, {@code to} to the chain's first operator.
     */
    void feed(Batch records, int from, int to);

    /** The implementation, of which each input of a stage has its own {@linkplain SpecialisedClass copy}. */
    final class Loop implements BatchLoop {
        /** The state of more records would leave the processor's caches, of addresses too, before it is used. */
        private static final int PREFETCHED_RECORDS = 16;

        private final Operator head;

        public Loop(Operator head) {
            this.head = head;
        }

        @Override
        public void feed(Batch batch, int from, int to) {
            for (int at = from; at < to; at += PREFETCHED_RECORDS) {
                feedRun(batch, at, Math.min(to, at + PREFETCHED_RECORDS));
            }
        }

        private void feedRun(Batch batch, int from, int to) {
            head.prefetch(batch, from, to);
            boolean hasLongKeys = batch.hasLongKeys();
            int i = from;
            try {
                for (; i < to; i++) {
                    var key = hasLongKeys ? (Object) batch.longKeys[i] : batch.keys[i];
                    head.record(key, batch.hashes[i], batch.values[i], batch.times[i]);
                }
            } catch (Exception | Error e) {
                throw RecordFailure.of(null, batch.values[i], e, true);
            }
        }
    }
}
