package dev.gyre.stream.lookup;

import dev.gyre.core.Promise;
import dev.gyre.stream.api.CompatibilityReport;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.StoredSnapshot;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.manifest.Compatibility;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SectionRef;
import dev.gyre.stream.snapshot.SnapshotPart;
import dev.gyre.stream.state.StateTypeSignature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What one snapshot has of one operator. It is not changed after it has been built.
 *
 * @param groups the key groups that have state, by number
 * @param shift selects the key group from a hash
 * @param watermark the operator's watermark, or {@link Operator#NO_TIME}
 */
record OperatorIndex(Map<Integer, StoredGroup> groups, int shift, StateTypeSignature signature, long watermark) {
    /**
     * The place of a key group.
     *
     * @param chain its full section, followed by the incremental ones
     */
    record StoredGroup(SnapshotPart part, List<SectionRef> chain) {
        boolean isOnDisk() {
            return part.isOutline(chain.getFirst());
        }

        long bytes() {
            return chain.stream().mapToLong(part::lengthOf).sum();
        }

        List<Promise<byte[]>> read() {
            return chain.stream().map(part::read).toList();
        }
    }

    /** Starts to read the sections with the operator's types and watermark from all parts. */
    static Promise<List<Map.Entry<Section, byte[]>>> readDescription(StoredSnapshot snapshot, String operator) {
        var sections = List.of(new Section(operator, Section.NO_GROUP), new Section("", Section.NO_GROUP));
        return StoredSnapshot.read(snapshot.parts(), sections);
    }

    /**
     * Builds the index of an operator.
     *
     * @param description the result of {@link #readDescription}
     * @throws dev.gyre.core.RpcError if another program has stored the state, in a way in which this one cannot find a key
     */
    static OperatorIndex of(
            StoredSnapshot snapshot,
            String operator,
            List<Map.Entry<Section, byte[]>> description,
            Plan plan,
            Types types) {
        var manifest = snapshot.state().manifest().orElseThrow(() -> outdated("an earlier release has written it"));
        for (var finding :
                Compatibility.compare(snapshot.state(), plan.program()).findings()) {
            if (finding.operator().equals(operator) && finding.verdict() == CompatibilityReport.Verdict.REFUSE) {
                throw outdated(Errors.quoted(operator) + " " + finding.explanation());
            }
        }
        var restored = new RestoredState(types);
        description.forEach(section -> restored.add(section.getKey(), section.getValue(), false));
        var changes = restored.signature(operator).changedKeyRecords(types);
        if (!changes.isEmpty()) {
            throw outdated("the type of the keys has changed: " + String.join(", ", changes));
        }
        return new OperatorIndex(
                groups(snapshot, operator),
                Assignment.shiftOf(manifest.keyGroups()),
                restored.signature(operator),
                restored.watermark(List.of(operator)).orElse(Operator.NO_TIME));
    }

    private static Map<Integer, StoredGroup> groups(StoredSnapshot snapshot, String operator) {
        var groups = new TreeMap<Integer, StoredGroup>();
        for (var part : snapshot.parts()) {
            for (var ref : part.sections()) {
                var section = ref.section();
                if (section.group() != Section.NO_GROUP && section.operator().equals(operator)) {
                    groups.computeIfAbsent(section.group(), first -> new StoredGroup(part, new ArrayList<>()))
                            .chain
                            .add(ref);
                }
            }
        }
        return groups;
    }

    private static RuntimeException outdated(String why) {
        return Errors.unavailable("this node's program cannot query the last snapshot, because " + why
                + ". Ask another node, or wait until this program has taken a snapshot");
    }

    /** Returns the key group of a hash, if it has state. */
    Optional<StoredGroup> groupOf(int hash) {
        return Optional.ofNullable(groups.get(hash >>> shift));
    }
}
