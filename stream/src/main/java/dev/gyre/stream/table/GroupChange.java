package dev.gyre.stream.table;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.Output;
import java.util.Objects;
import java.util.function.Function;

/**
 * The change of a row as one group sees it.
 *
 * @param key the key of the row in its table
 */
public record GroupChange<G, V>(G group, Object key, Change<V> change) {
    /** Emits a change for its group or, if the row moves, a deletion for the old group and an insertion for the new. */
    public static <G, V> void split(
            Object key, Change<V> change, Function<? super V, ? extends G> groupOf, Output<GroupChange<G, V>> out) {
        Change<G> groups = change.map(row ->
                Objects.requireNonNull(groupOf.apply(row), "the group or foreign key of a row must not be null"));
        if (groups.isInsert() || groups.isDelete() || groups.before().equals(groups.after())) {
            out.emit(new GroupChange<>(groups.row(), key, change));
        } else {
            out.emit(new GroupChange<>(
                    groups.before().orElseThrow(),
                    key,
                    Change.delete(change.before().orElseThrow())));
            out.emit(new GroupChange<>(groups.row(), key, Change.insert(change.row())));
        }
    }
}
