package dev.gyre.stream.checkpoint;

import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SectionRef;
import dev.gyre.stream.state.IncrementalState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The index behind incremental snapshots: where each key group of a worker was last written.
 *
 * <p>An unchanged group is not written again; the new part refers to the old object. For a slightly changed group only
 * the changes are written. A group is thus stored as a <em>chain</em> of sections: the whole group, followed by changes
 * in order.
 *
 * <p>A part refers only to objects that the last committed snapshot needs, so they still exist when the part is
 * committed. It refers to at most {@value SnapshotPart#OLDER_MAX} of them, preferring those that save the most writing.
 * Their <em>waste</em> (superseded groups, and changes) is at most three quarters of the state's size, so a snapshot
 * and its successor together take about twice the size of the state.
 *
 * <p><b>Folding.</b> Every snapshot adds an object, so chains cannot simply grow. Most states are written whole every
 * {@value #MAX_CHAIN} snapshots. That is too much for a large state with few changes, which can ask for
 * {@linkplain IncrementalState#foldsChanges folding} instead: the worker keeps copies of its sections of changes, and when
 * an object has to be given up, the end of the chain from there on is concatenated into one section of the new object. The
 * group is written whole only when its changes approach its size. Choosing the object to give up is the problem of merging
 * the runs of a log-structured store, and is solved by the Greedy-Dual rule (Mathieu, Rajaraman, Young and Yousefi,
 * <i>Competitive Data-Structure Dynamization</i>, 2021).
 */
public final class IncrementalSnapshotIndex {
    /**
     * The most waste, as a fraction of the state's size. A tighter bound saves no space: dropping an object early
     * forces its groups to be written out of turn, and those copies become waste when their turn comes.
     */
    private static final double MAX_WASTE = 0.75;

    /** The most sections in a chain. Longer chains take longer to restore and keep more objects alive. */
    private static final int MAX_CHAIN = 6;

    /**
     * The size up to which an object's changes are folded into the next ones right away. That costs next to nothing, and
     * puts off the larger copies that become necessary when a part has run out of objects to refer to.
     */
    private static final int SMALL_OBJECT_BYTES = 6_000;

    /** The number of different sizes at which folded chains end, so that they do not all end in the same snapshot. */
    private static final int TURNS = 64;

    /** By operator and key group, the latest chain. Whether the group has changed since is known to its operator. */
    private final Map<String, Map<Integer, List<SectionRef>>> latest = new LinkedHashMap<>();

    /** For each object that the latest part needs, the bytes of keyed state that it was written with. */
    private final TreeMap<String, Long> sizes = new TreeMap<>();

    /** For each such object, the bytes of whole groups that the latest part still uses. */
    private final TreeMap<String, Long> used = new TreeMap<>();

    /** For each such object, the bytes that would have to be written again without it. */
    private final TreeMap<String, Long> spared = new TreeMap<>();

    /** For each such object, the bytes that would have to be written or copied on its account without it. */
    private final TreeMap<String, Long> weights = new TreeMap<>();

    /** For each such object, the weight of the others that have been given up so that it could stay. */
    private final TreeMap<String, Long> credits = new TreeMap<>();

    private KeptChanges kept = new KeptChanges();
    private SortedSet<String> usable = new TreeSet<>();
    private long latestSnapshot;

    /** Whether a snapshot has been aborted since the last commit. */
    private boolean hasAborted;

    /** The part of snapshot {@link #finishedSnapshot}, unless a snapshot has been aborted since. */
    private Optional<WrittenPart> finished = Optional.empty();

    private long finishedSnapshot;
    private long committedSnapshot;

    /**
     * The way in which a new section continues a chain.
     *
     * @param referred the beginning of the chain, which stays where it is
     * @param copied the rest, with which the new section begins
     */
    record Fold(List<SectionRef> referred, List<SectionRef> copied) {}

    /** Returns the objects that a part which begins now may refer to. */
    SortedSet<String> usable() {
        return usable;
    }

    /** Initializes the index with the locations of the key groups that were restored from a committed snapshot. */
    public void restored(RestoredLocations locations) {
        kept = locations.kept();
        for (var chain : locations.own()) {
            var section = chain.getFirst().section();
            latest.computeIfAbsent(section.operator(), first -> new LinkedHashMap<>())
                    .put(section.group(), new ArrayList<>(chain));
            use(chain);
        }
        used.keySet().forEach(object -> sizes.put(object, locations.share(object)));
        chooseUsable();
    }

    /** Records that a key group was written whole, which starts a new chain. */
    void written(SectionRef section) {
        setChain(List.of(), section);
    }

    /** Records that a key group was written in a form to which no later snapshot can refer. */
    void forget(Section section) {
        var chains = latest.get(section.operator());
        if (chains != null) {
            chains.remove(section.group());
        }
    }

    /** Replaces the sections of a chain that follow {@code referred}. */
    private void setChain(List<SectionRef> referred, SectionRef last) {
        var chain = new ArrayList<>(referred);
        chain.add(last);
        var old = latest.computeIfAbsent(last.section().operator(), first -> new LinkedHashMap<>())
                .put(last.section().group(), chain);
        if (old != null) {
            old.subList(referred.size(), old.size()).forEach(kept::release);
        }
    }

    private List<SectionRef> chainOf(String operator, int group) {
        return latest.getOrDefault(operator, Collections.emptyMap()).getOrDefault(group, List.of());
    }

    /** Returns how to add changes to the chain of a state that folds, or empty if the group has to be written whole. */
    Optional<Fold> foldChanged(String operator, int group, SortedSet<String> objects, long snapshot) {
        var chain = chainOf(operator, group);
        if (chain.isEmpty() || !isKeptFrom(chain, 1)) {
            var found = find(operator, group, objects);
            return isExtensible(found, snapshot) ? Optional.of(new Fold(found, List.of())) : Optional.empty();
        }
        long changes = chain.stream().skip(1).mapToLong(SectionRef::length).sum();
        double share = 1 - 0.5 * (group % TURNS) / TURNS;
        if (changes > share * MAX_WASTE * chain.getFirst().length()) {
            return Optional.empty();
        }
        boolean isLastSmall = chain.size() > 1 && size(chain.getLast().object()) <= SMALL_OBJECT_BYTES;
        return fold(chain, Math.min(usableLength(chain, objects), chain.size() - (isLastSmall ? 1 : 0)));
    }

    /** Returns how to store an unchanged group whose chain leaves {@code objects}, or empty if it has to be written. */
    Optional<Fold> foldUnchanged(String operator, int group, SortedSet<String> objects) {
        var chain = chainOf(operator, group);
        return fold(chain, usableLength(chain, objects));
    }

    private Optional<Fold> fold(List<SectionRef> chain, int referred) {
        return referred > 0 && isKeptFrom(chain, referred)
                ? Optional.of(new Fold(
                        List.copyOf(chain.subList(0, referred)), List.copyOf(chain.subList(referred, chain.size()))))
                : Optional.empty();
    }

    private static int usableLength(List<SectionRef> chain, SortedSet<String> objects) {
        return (int)
                chain.stream().takeWhile(ref -> objects.contains(ref.object())).count();
    }

    private boolean isKeptFrom(List<SectionRef> chain, int from) {
        return chain.subList(from, chain.size()).stream().allMatch(kept::has);
    }

    /** Returns the bytes of a section that a {@link Fold} copies. */
    byte[] bytesOf(SectionRef copied) {
        return kept.bytes(copied);
    }

    /** Records the section that was written for a fold. */
    void folded(Fold fold, SectionRef section, byte[] bytes) {
        setChain(fold.referred, section);
        kept.add(section, bytes);
    }

    /** Appends a section with changes to the chain that {@link #find} returned. */
    void changed(SectionRef section) {
        latest.getOrDefault(section.section().operator(), Collections.emptyMap())
                .getOrDefault(section.section().group(), new ArrayList<>())
                .add(section);
    }

    /** Returns the chain of a key group if it lies entirely within {@code objects}, and otherwise an empty list. */
    List<SectionRef> find(String operator, int group, SortedSet<String> objects) {
        var chain = chainOf(operator, group);
        return chain.stream().allMatch(ref -> objects.contains(ref.object())) ? List.copyOf(chain) : List.of();
    }

    /**
     * Returns whether a snapshot may add changes to a chain. Groups take turns at being written whole: chains that
     * began together would also end together, and that snapshot would write the whole state.
     */
    static boolean isExtensible(List<SectionRef> chain, long snapshot) {
        if (chain.isEmpty() || chain.size() >= MAX_CHAIN) {
            return false;
        }
        long changes = chain.stream().skip(1).mapToLong(SectionRef::length).sum();
        boolean isItsTurn = (snapshot + chain.getFirst().section().group()) % MAX_CHAIN == 0;
        return !isItsTurn && changes <= MAX_WASTE * chain.getFirst().length();
    }

    /**
     * Records a finished part.
     *
     * @param sections all sections of the part; those of one key group are consecutive
     * @return the older objects that the part refers to
     */
    List<String> partWritten(long snapshot, String object, List<SectionRef> sections) {
        latestSnapshot = snapshot;
        used.clear();
        spared.clear();
        weights.clear();
        kept.retain(sections);
        used.put(object, 0L);
        chains(sections).forEach(this::use);
        sizes.put(object, bytesOf(object, sections));
        sizes.keySet().retainAll(used.keySet());
        var older = new TreeSet<>(used.keySet());
        older.remove(object);
        return List.copyOf(older);
    }

    /** Records the part of a snapshot, which may also be that of the previous one. */
    void finished(long snapshot, WrittenPart part) {
        finishedSnapshot = snapshot;
        finished = Optional.of(part);
    }

    /** Returns the part of the snapshot directly before {@code snapshot}, unless that has been aborted. */
    Optional<WrittenPart> partBefore(long snapshot) {
        return finished.filter(part -> finishedSnapshot == snapshot - 1);
    }

    boolean isLastCommitted(long snapshot) {
        return committedSnapshot == snapshot;
    }

    /** Groups the sections of a part into chains. */
    static List<List<SectionRef>> chains(List<SectionRef> sections) {
        var chains = new ArrayList<List<SectionRef>>();
        int from = 0;
        for (int to = 1; to <= sections.size(); to++) {
            if (to == sections.size()
                    || !sections.get(to).section().equals(sections.get(from).section())) {
                chains.add(sections.subList(from, to));
                from = to;
            }
        }
        return chains;
    }

    private static long bytesOf(String object, List<SectionRef> sections) {
        return sections.stream()
                .filter(ref -> ref.object().equals(object) && ref.section().group() != Section.NO_GROUP)
                .mapToLong(SectionRef::length)
                .sum();
    }

    /**
     * Records that a snapshot was aborted. The last committed one still has its objects, so the next part may refer to them.
     * If that snapshot is aborted too, the cause may be that somebody has deleted them, and parts become self-contained.
     */
    public void aborted() {
        finished = Optional.empty();
        if (hasAborted) {
            usable = new TreeSet<>();
        }
        hasAborted = true;
    }

    private void use(List<SectionRef> chain) {
        if (chain.getFirst().section().group() == Section.NO_GROUP) {
            return;
        }
        long whole = chain.getFirst().length();
        long unaccounted = whole;
        for (int i = 0; i < chain.size(); i++) {
            var ref = chain.get(i);
            weights.merge(ref.object(), !kept.isEmpty() && isKeptFrom(chain, i) ? ref.length() : whole, Long::sum);
            long inUse = Math.min(ref.length(), unaccounted);
            unaccounted -= inUse;
            used.merge(ref.object(), inUse, Long::sum);
            spared.merge(ref.object(), whole, Long::sum);
        }
    }

    /**
     * Allows the next part to refer to objects of a committed snapshot, which are kept until a later one is committed.
     */
    public void committed(long snapshot) {
        committedSnapshot = snapshot;
        hasAborted = false;
        if (snapshot == latestSnapshot) { // otherwise this worker did not finish a part of it
            chooseUsable();
        }
    }

    /** Selects the objects that are worth referring to, among those that the latest part needs. */
    private void chooseUsable() {
        var candidates = (kept.isEmpty() ? mostSparing() : withinCredit())
                .stream().sorted(Comparator.comparingDouble(this::waste)).toList();
        double maxWaste =
                MAX_WASTE * used.values().stream().mapToLong(Long::longValue).sum();
        long wasted = 0;
        usable = new TreeSet<>();
        for (var object : candidates) {
            wasted += size(object) - inUse(object);
            if (wasted <= maxWaste) {
                usable.add(object);
            }
        }
    }

    /** Removes the objects that save the least writing, until at most {@code count} are left. */
    void keepMostSparing(SortedSet<String> objects, int count) {
        while (objects.size() > count) {
            objects.remove(Collections.min(objects, Comparator.comparingLong(this::spares)));
        }
    }

    private Collection<String> mostSparing() {
        return used.keySet().stream()
                .sorted(Comparator.comparingLong(this::spares).reversed())
                .limit(SnapshotPart.OLDER_MAX)
                .toList();
    }

    /**
     * Gives up objects until few enough remain. Always giving up the lightest would copy the same growing section in every
     * snapshot. So the others are charged with its weight, and each has to go when it has cost as much as it weighs.
     */
    private Collection<String> withinCredit() {
        var staying = new TreeSet<>(used.keySet());
        while (staying.size() > SnapshotPart.OLDER_MAX) {
            var leaving = Collections.min(staying, Comparator.comparingLong(this::uncharged));
            long charge = Math.max(0, uncharged(leaving));
            staying.remove(leaving);
            staying.forEach(object -> credits.merge(object, charge, Long::sum));
        }
        credits.keySet().retainAll(staying);
        return staying;
    }

    private long uncharged(String object) {
        return weights.getOrDefault(object, 0L) - credits.getOrDefault(object, 0L);
    }

    private long spares(String object) {
        return spared.getOrDefault(object, 0L);
    }

    private long inUse(String object) {
        return used.getOrDefault(object, 0L);
    }

    private long size(String object) {
        return sizes.getOrDefault(object, 0L);
    }

    /** Returns an object's wasted bytes per byte that would have to be written again without it. */
    private double waste(String object) {
        return (double) (size(object) - inUse(object)) / Math.max(1, spares(object));
    }
}
