package dev.gyre.stream.checkpoint;

import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SectionRef;
import dev.gyre.stream.state.IncrementalState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The locations of restored key groups in the objects of earlier generations. New snapshots can refer to them while
 * they are unchanged, so a recovering worker need not write all of its state again just when the job has to catch up.
 */
public final class RestoredLocations {
    /** The chain of each key group in the snapshot. */
    private final Map<Section, List<SectionRef>> all = new LinkedHashMap<>();

    private final List<List<SectionRef>> own = new ArrayList<>();

    /** By object, the end of the last key group in it. */
    private final TreeMap<String, Long> ends = new TreeMap<>();

    /** By object, the bytes that the snapshot uses. */
    private final TreeMap<String, Long> needed = new TreeMap<>();

    /** By object, the bytes that this worker's key groups use. */
    private final TreeMap<String, Long> neededHere = new TreeMap<>();

    private final KeptChanges kept = new KeptChanges();

    /** Adds the sections of one part of the snapshot. */
    void add(List<SectionRef> sections) {
        for (var ref : sections) {
            if (ref.section().group() != Section.NO_GROUP) {
                all.computeIfAbsent(ref.section(), first -> new ArrayList<>()).add(ref);
                ends.merge(ref.object(), ref.offset() + ref.length(), Math::max);
                needed.merge(ref.object(), (long) ref.length(), Long::sum);
            }
        }
    }

    /** Claims a key group for this worker, and returns its chain, which is empty if its location is unknown. */
    List<SectionRef> claim(Section section) {
        var chain = all.getOrDefault(section, List.of());
        if (!chain.isEmpty()) {
            own.add(chain);
            chain.forEach(ref -> neededHere.merge(ref.object(), (long) ref.length(), Long::sum));
        }
        return chain;
    }

    /** Keeps the changes of a claimed key group, whose sections have the given bytes, so that they can be folded. */
    void keepChanges(Section section, List<byte[]> bytes, IncrementalState state) {
        var chain = all.getOrDefault(section, List.of());
        for (int i = 1; i < chain.size(); i++) {
            kept.add(chain.get(i), bytes.get(i), state);
        }
    }

    KeptChanges kept() {
        return kept;
    }

    /** Returns the chains of the key groups that this worker has claimed. */
    List<List<SectionRef>> own() {
        return own;
    }

    /** Returns this worker's share of an object's size, including a proportional share of its waste. */
    long share(String object) {
        return Math.round((double) ends.getOrDefault(object, 0L)
                * neededHere.getOrDefault(object, 0L)
                / Math.max(1, needed.getOrDefault(object, 0L)));
    }
}
