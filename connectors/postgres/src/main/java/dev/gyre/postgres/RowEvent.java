package dev.gyre.postgres;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link ReconciledSource} sends to its {@link Reconciler}. The rows of a table are hashed into buckets, which are the keys
 * of that operator, so the source can address all rows without knowing them.
 *
 * @param table the index of the table in the program
 * @param load see {@link Progress.Kept}
 * @param key the texts of the primary key, or empty for an event that concerns the whole bucket
 * @param values for {@link Kind#PUT}, the text of each component, null, or {@link LogEntry#UNCHANGED}
 */
record RowEvent(
        Kind kind,
        String bucket,
        int table,
        long load,
        Layout layout,
        List<String> key,
        List<@Nullable String> values) {
    /** Stored state depends on this. A bucket is processed in one step, and has 12,000 rows of a table with a hundred million. */
    static final int BUCKETS = 8192;

    enum Kind {
        PUT,
        DELETE,
        /** Deletes the rows that the current load has neither put nor marked. */
        SWEEP,
        /** Emits all rows again. */
        REPLAY,
        /** Drops the rows of a table that the source no longer has, without output. */
        FORGET,
        /** Protects a row, which the load is about to put, from the next {@link #SWEEP}. */
        MARK,
        /** Removes the marks that an interrupted load has left. */
        UNMARK
    }

    /** The names of a record's components, and the numbers of their columns in the table with this OID. */
    record Layout(long oid, List<String> names, List<Integer> numbers) {
        static final Layout NONE = new Layout(0, List.of(), List.of());

        /** Rearranges the values of an earlier layout. A renamed component keeps its value, and a new one is null. */
        List<@Nullable String> adopt(Layout earlier, List<@Nullable String> values) {
            var adopted = new ArrayList<@Nullable String>();
            for (int i = 0; i < names.size(); i++) {
                int index = earlier.names.indexOf(names.get(i));
                if (index < 0 && oid == earlier.oid) {
                    index = earlier.numbers.indexOf(numbers.get(i));
                }
                adopted.add(index < 0 ? null : values.get(index));
            }
            return adopted;
        }
    }

    /** The sender of the events of one table. */
    record Sender(int table, Progress.Kept kept, Layout layout) {
        void toRow(Kind kind, List<String> key, List<@Nullable String> values, Step step) {
            var bucket = bucket(Math.floorMod(key.hashCode(), BUCKETS));
            step.emit(new RowEvent(kind, bucket, table, kept.load(), layout, key, values));
        }

        void toAll(Kind kind, Step step) {
            toBuckets(kind, 0, BUCKETS, step);
        }

        void toBuckets(Kind kind, int from, int to, Step step) {
            step.emitLazily(
                    to - from,
                    i -> new RowEvent(kind, bucket(from + i), table, kept.load(), layout, List.of(), List.of()));
        }

        private String bucket(int number) {
            return kept.id() + "/" + number;
        }
    }
}
