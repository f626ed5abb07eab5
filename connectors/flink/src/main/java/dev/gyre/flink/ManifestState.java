package dev.gyre.flink;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.stream.api.CompatibilityReport;
import dev.gyre.stream.api.CompatibilityReport.Finding;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.hosted.HostedStage;
import dev.gyre.stream.manifest.Compatibility;
import dev.gyre.stream.manifest.Declaration;
import dev.gyre.stream.manifest.Manifest;
import dev.gyre.stream.manifest.StoredState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.flink.api.common.state.BroadcastState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeutils.base.StringSerializer;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;

/**
 * The manifest of a job in Flink's operator state, together with the stage in which each operator keeps its state.
 *
 * <p>Flink restores each stage on its own, and may have been told to discard the state of stages that are gone. Every
 * subtask of every stage therefore stores the description of the whole job, and compares it with the whole program before
 * it opens a sink. It is broadcast state, because union state fails checkpoints while only some subtasks have finished.
 */
final class ManifestState {
    private static final String KEY = "job";
    private static final String SUBMISSION_KEY = "submission";

    private final JobStage stage;
    private final BroadcastState<String, byte[]> manifest;
    /** The uid of the stage of each sink and keyed operator, by name. */
    private final BroadcastState<String, String> uids;

    ManifestState(JobStage stage, OperatorStateStore store) throws Exception {
        this.stage = stage;
        this.manifest = store.getBroadcastState(
                new MapStateDescriptor<>("manifest", StringSerializer.INSTANCE, BytePrimitiveArraySerializer.INSTANCE));
        this.uids = store.getBroadcastState(
                new MapStateDescriptor<>("stages", StringSerializer.INSTANCE, StringSerializer.INSTANCE));
    }

    /** Replaces the restored description by that of the running program, which all later checkpoints then have. */
    void update() throws Exception {
        manifest.put(KEY, stage.job().plan().manifest().toBytes());
        manifest.put(SUBMISSION_KEY, submission());
        uids.clear();
        for (var each : stage.all()) {
            var uid = each.uid();
            for (var name : each.statefulNames()) {
                uids.put(name, uid);
            }
        }
    }

    private byte[] submission() {
        return stage.shared().id().getBytes(UTF_8);
    }

    /** Returns whether the restored state was stored by this submission of the job, and thus by the same code. */
    boolean isOfThisSubmission() throws Exception {
        return Arrays.equals(manifest.get(SUBMISSION_KEY), submission());
    }

    /** Returns the restored manifest, or nothing if the stage is new or its state is older than stored format 9. */
    Optional<Manifest> restored() throws Exception {
        try {
            return Optional.ofNullable(manifest.get(KEY)).map(Manifest::fromBytes);
        } catch (IllegalArgumentException e) {
            throw new PermanentFailure(stage.root().name(), "cannot restore its state: " + e.getMessage(), e);
        }
    }

    /**
     * Compares the restored description with the running program.
     *
     * @param prepared the sinks of which this subtask has received prepared output
     * @param signatures the stored types of this stage's operators. Those of other stages are judged there
     * @throws PermanentFailure if the program would lose or misread state
     */
    void check(Set<String> prepared, Map<String, List<byte[]>> signatures) throws Exception {
        var storedUids = new TreeMap<String, String>();
        uids.immutableEntries().forEach(entry -> storedUids.put(entry.getKey(), entry.getValue()));
        var restoredFrom = restoredFrom(Set.copyOf(storedUids.values()));
        var typed = restored()
                .map(known ->
                        HostedStage.withTypes(known, signatures, stage.job().types()));
        var stored = stored(typed, prepared, storedUids, Set.copyOf(restoredFrom.values()));

        var report = Compatibility.compare(stored, stage.job().plan().program());
        var findings = new ArrayList<>(report.refusals());
        restoredFrom.forEach((each, uid) -> {
            for (var name : each.statefulNames()) {
                boolean isStranded = prepared.contains(name)
                        ? each.index() != stage.index()
                        : stored.names().contains(name) && !uid.equals(storedUids.get(name));
                if (isStranded) {
                    findings.add(stranded(name, uid, storedUids.getOrDefault(name, stage.uid())));
                }
            }
        });
        var refusal = Compatibility.refusal(new CompatibilityReport(findings, report.notes()));
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /** Returns the uid from which Flink restores each stage of the program. */
    private Map<JobStage, String> restoredFrom(Set<String> storedUids) {
        var from = new TreeMap<JobStage, String>(Comparator.comparingInt(JobStage::index));
        for (var each : stage.all()) {
            from.put(each, each.formerUid().filter(storedUids::contains).orElseGet(each::uid));
        }
        return from;
    }

    /**
     * Returns what the checkpoint is taken to contain. A subtask sees only its own state, so all sources and operators
     * count as having some. Prepared output is judged by the subtask that receives it, or by all if none does.
     */
    private static StoredState stored(
            Optional<Manifest> manifest, Set<String> prepared, Map<String, String> storedUids, Set<String> claimed) {
        var names = new TreeSet<>(prepared);
        var keyedNames = new TreeSet<String>();
        manifest.map(Manifest::operators).orElse(Map.of()).forEach((name, operator) -> {
            if (operator.kind().equals(Declaration.SOURCE.kind())) {
                names.add(name);
            } else if (!operator.kind().equals(Declaration.SINK.kind())) {
                names.add(name);
                keyedNames.add(name);
            } else if (!claimed.contains(storedUids.getOrDefault(name, ""))) {
                names.add(name);
            }
        });
        return new StoredState(manifest, names, keyedNames);
    }

    private static Finding stranded(String name, String uid, String storedUid) {
        return Finding.refusal(
                name,
                OperatorProblem.STATE_IN_OTHER_FLINK_OPERATOR.problem(
                        "runs in the Flink operator \"" + uid + "\", but the checkpoint has its state in \"" + storedUid
                                + "\", and Flink cannot move state between operators: restore the source, key or join that"
                                + " precedes it, with its name, or start with an empty state under a new name and discard the old"
                                + " state with flow.dropState(\"" + name + "\")"));
    }
}
