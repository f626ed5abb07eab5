package dev.gyre.stream.operator;

import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.exchange.Numbers;
import dev.gyre.stream.exchange.Records;

/**
 * The loop that feeds batches from an exchange into an operator chain, and in which a worker spends most of its time.
 */
public interface BatchLoop {
    /**
     * Passes the records from index {@code from} up to, but not including, {@code to} to the chain's first operator.
     */
    void feed(Records records, int from, int to);

    /** The implementation, of which each input of a stage has its own {@linkplain SpecialisedClass copy}. */
    final class Loop implements BatchLoop {
        private final Operator head;

        public Loop(Operator head) {
            this.head = head;
        }

        @Override
        public void feed(Records records, int from, int to) {
            if (records instanceof Batch batch) {
                head.prefetch(batch, from, to);
            }
            switch (records) {
                case Batch batch when batch.hasLongKeys() -> feedLongKeys(batch, from, to);
                case Batch batch -> feed(batch, from, to);
                case Numbers numbers -> head.numbers(to - from == numbers.size() ? numbers : numbers.part(from, to));
            }
        }

        /**
         * Boxes the key separately for each call, so that escape analysis can remove the box on the path of
         * {@code tryRecord}.
         */
        private void feedLongKeys(Batch batch, int from, int to) {
            int i = from;
            try {
                for (; i < to; i++) {
                    if (!head.tryRecord(batch.longKeys[i], batch.hashes[i], batch.values[i], batch.times[i])) {
                        head.record(batch.longKeys[i], batch.hashes[i], batch.values[i], batch.times[i]);
                    }
                }
            } catch (Exception | Error e) {
                throw RecordFailure.inStage(batch.values[i], e);
            }
        }

        private void feed(Batch batch, int from, int to) {
            int i = from;
            try {
                for (; i < to; i++) {
                    if (!head.tryRecord(batch.keys[i], batch.hashes[i], batch.values[i], batch.times[i])) {
                        head.record(batch.keys[i], batch.hashes[i], batch.values[i], batch.times[i]);
                    }
                }
            } catch (Exception | Error e) {
                throw RecordFailure.inStage(batch.values[i], e);
            }
        }
    }
}
