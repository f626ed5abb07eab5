package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.core.RoleName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * What has happened in one group of an {@link OfficeRun}, and the checks of it. The replicas report every count that they
 * apply, and everything that clients have seen must agree with these reports.
 */
final class OfficeHistory {
    /** A restore raises the index to the time of day in microseconds, which no run reaches otherwise. */
    private static final long RESTORED_INDEX = 1_000_000_000;

    private record Holding(long token, long fromNanos, long untilNanos) {}

    private final NavigableMap<Long, Office.Counted> applied = new TreeMap<>();
    private final NavigableMap<Integer, Long> indexesById = new TreeMap<>();
    private final NavigableMap<Long, List<Long>> tokensByTerm = new TreeMap<>();
    private final List<Holding> holdings = new ArrayList<>();
    private final SortedSet<Long> numbers = new TreeSet<>();
    private final LeaderTasks tasks;

    /** The checks that have failed within a machine, whose replica would take them for the machine's own mistakes. */
    private final List<AssertionError> violations = new ArrayList<>();

    /** The highest index that a client has seen. */
    private long seenIndex;

    private int countInBackup = -1;

    OfficeHistory(LongSupplier virtualNanos) {
        tasks = new LeaderTasks(virtualNanos);
    }

    /** Follows the leadership of a replica, and gives it a leader's task. */
    void observe(ReplicaService<?, ?, ?> replica) {
        tasks.addTo(replica);
        replica.onLeadership(token -> token.ifPresent(value -> {
            numbers.add(replica.raft().groupNumber());
            assertThat(numbers)
                    .as("the numbers under which the group has been founded")
                    .hasSize(1);
            var leadership = replica.raft().status().core().leadership();
            if (leadership.role() == RoleName.LEADER) {
                announced(leadership.term(), value);
            }
        }));
    }

    LeaderTasks tasks() {
        return tasks;
    }

    static boolean isAfterRestore(long index) {
        return index >= RESTORED_INDEX;
    }

    long seenIndex() {
        return seenIndex;
    }

    int leaders() {
        return tokensByTerm.size();
    }

    int holders() {
        return holdings.size();
    }

    boolean isApplied(int id) {
        return indexesById.containsKey(id);
    }

    long lastCountIndex() {
        return applied.isEmpty() ? 0 : applied.lastKey();
    }

    private int countAt(long index) {
        var last = applied.floorEntry(index);
        if (isAfterRestore(index) && (last == null || !isAfterRestore(last.getKey()))) {
            return countInBackup;
        }
        return last == null ? 0 : last.getValue().number();
    }

    void applied(long index, Office.Counted counted) {
        try {
            checkApplied(index, counted);
        } catch (AssertionError violation) {
            violations.add(violation);
            throw violation;
        }
    }

    void requireNoViolation() {
        if (!violations.isEmpty()) {
            throw violations.getFirst();
        }
    }

    private void checkApplied(long index, Office.Counted counted) {
        assertThat(applied.computeIfAbsent(index, first -> counted))
                .as("the command at index %d at another replica", index)
                .isEqualTo(counted);
        assertThat(indexesById.computeIfAbsent(counted.id(), first -> index))
                .as("the only index of %s", counted)
                .isEqualTo(index);
        assertThat(counted.number()).as("the count at index %d", index).isEqualTo(countAt(index - 1) + 1);
    }

    /** @param floor the {@link #seenIndex} when the command was submitted */
    void replied(int id, Office.Counted reply, long floor) {
        long index = indexesById.getOrDefault(id, 0L);
        assertThat(reply).as("the reply to command %d", id).isEqualTo(applied.get(index));
        assertThat(index).as("the index of command %d", id).isGreaterThan(floor);
        seenIndex = Math.max(seenIndex, index);
    }

    void read(long index, int count, long floor) {
        assertThat(index).as("the index of a linearizable read").isGreaterThanOrEqualTo(floor);
        assertThat(count).as("the count that is read at index %d", index).isEqualTo(countAt(index));
        seenIndex = Math.max(seenIndex, index);
    }

    void watched(long previousIndex, Published<Office.Reply> event) {
        assertThat(Map.entry(event.index(), event.event()))
                .as("the event after index %d", previousIndex)
                .isEqualTo(applied.higherEntry(previousIndex));
        assertThat(isAfterRestore(event.index()))
                .as("whether a watch has passed a restore")
                .isEqualTo(isAfterRestore(previousIndex));
    }

    void backedUp(int count, long floor) {
        assertThat(count).as("the count in a backup").isBetween(countAt(floor), countAt(lastCountIndex()));
        countInBackup = count;
    }

    /** Checks that the commands of one client have been applied in the order of their ids. */
    void requireOrder(List<Integer> ids) {
        assertThat(ids.stream().filter(this::isApplied).map(indexesById::get).toList())
                .as("the indexes of one client's commands")
                .isSorted();
    }

    /** A leader gets a further token in the same term after a rollback. */
    private void announced(long term, long token) {
        tokensByTerm.computeIfAbsent(term, first -> new ArrayList<>()).add(token);
        assertThat(tokensByTerm.values().stream().flatMap(List::stream).toList())
                .as("the fencing tokens by term, %s", tokensByTerm)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    /** A restore may forget a lease, so only the rising token protects against its holder. */
    void leased(long token, long fromNanos, long untilNanos) {
        assertThat(holdings)
                .as("the holders of the lease before the token %d at %d ns", token, fromNanos)
                .filteredOn(earlier -> isAfterRestore(earlier.token()) == isAfterRestore(token))
                .allMatch(earlier -> earlier.untilNanos() <= fromNanos && earlier.token() < token);
        holdings.add(new Holding(token, fromNanos, untilNanos));
    }
}
