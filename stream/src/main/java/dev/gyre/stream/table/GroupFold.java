package dev.gyre.stream.table;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.process.OperatorContext;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Maintains an aggregate of the rows of each group, by adding the rows that enter and subtracting those that leave. */
public record GroupFold<G, V, S>(
        S initial,
        BiFunction<? super S, ? super V, ? extends S> add,
        BiFunction<? super S, ? super V, ? extends S> subtract,
        ValueCopier copier)
        implements TableFunction<G, GroupChange<G, V>, S> {
    private static final StateSpec<State<Long>> SIZE = StateSpec.value("size");

    /**
     * The sum of the hashes of the rows' keys. It is 0 when the last row has left, unless other rows have left than had
     * entered. A group from before format 15 has none.
     */
    private static final StateSpec<State<Long>> CHECKSUM = StateSpec.value("checksum");

    @Override
    public List<StateSpec<?>> states() {
        return List.of(Rows.ROW, SIZE, CHECKSUM);
    }

    @Override
    public void onRecords(List<GroupChange<G, V>> records, ProcessContext<G, Change<S>> context) {
        var size = context.state(SIZE);
        long rows = size.orElse(0L);
        boolean wasEmpty = rows == 0;
        boolean hasUnknownRow = false;
        long hashes = 0;
        // The functions may work in place, but the current row has been emitted and is the next change's "before".
        S aggregate = copier.copy(Rows.current(context).orElse(initial));
        for (var record : records) {
            var change = record.change();
            if (!change.isInsert()) {
                aggregate = subtract.apply(aggregate, change.before().orElseThrow());
                hasUnknownRow |= --rows < 0;
            }
            if (!change.isDelete()) {
                aggregate = add.apply(aggregate, change.row());
                rows++;
            }
            if (change.isInsert() || change.isDelete()) {
                hashes += (change.isInsert() ? 1L : -1L) * KeyHash.of(record.key());
            }
        }
        if (rows < 0) {
            throw new IllegalStateException(
                    "a row left the group " + context.key() + ", which it had never entered: this"
                            + " operator was added to an existing table, or the grouping function has changed. Rename the table"
                            + " and the operators after it, and read its input again");
        }
        if (wasEmpty || hashes != 0 || rows == 0) {
            var checksum = context.state(CHECKSUM);
            long added = hashes;
            var sum = (wasEmpty ? Optional.of(0L) : checksum.get()).map(old -> old + added);
            hasUnknownRow |= rows == 0 && sum.orElse(0L) != 0;
            Rows.store(rows == 0 ? Optional.empty() : sum, checksum);
        }
        if (hasUnknownRow) {
            OperatorContext.of(context).reportUnknownRow();
        }
        Rows.store(rows == 0 ? Optional.empty() : Optional.of(rows), size);
        Rows.publish(rows == 0 ? Optional.empty() : Rows.of(aggregate), context);
    }
}
