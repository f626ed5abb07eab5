package dev.gyre.bench.bugs.ledger;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The metadata of the current ledger. It includes a checkpoint, so only the entries of the latest ensemble are ever
 * read.
 *
 * @param version the number of changes of the metadata so far
 * @param id the number of earlier ledgers
 * @param owner the broker that writes the ledger
 * @param ensemble the bookies of the entries from {@code firstEntry} on
 * @param lists the state before {@code firstEntry}
 */
public record Ledger(
        long version,
        long id,
        String owner,
        List<String> ensemble,
        long firstEntry,
        SortedMap<Long, List<Long>> lists) {
    /** The number of bookies that confirm an entry or a recovery. Any two such quorums of an ensemble overlap. */
    static final int QUORUM = 2;

    static final List<String> BOOKIES = List.of("bookie0", "bookie1", "bookie2", "bookie3");

    /** Returns an empty ledger that no broker owns. */
    static Ledger initial() {
        return new Ledger(0, 0, "", List.copyOf(BOOKIES.subList(0, BOOKIES.size() - 1)), 0, new TreeMap<>());
    }

    /** Returns the ledger that follows this one, given the state at its end. */
    Ledger next(String broker, SortedMap<Long, List<Long>> state) {
        return new Ledger(version + 1, id + 1, broker, ensemble, 0, new TreeMap<>(state));
    }

    /** Returns this ledger with the spare bookie in the place of another, from an entry on. */
    Ledger without(String bookie, long entry, SortedMap<Long, List<Long>> state) {
        var others = BOOKIES.stream().filter(each -> !each.equals(bookie)).toList();
        return new Ledger(version + 1, id, owner, others, entry, new TreeMap<>(state));
    }
}
