package dev.gyre.stream.local;

import dev.gyre.core.Outcome;
import dev.gyre.stream.api.CompatibilityReport;
import dev.gyre.stream.api.CompatibilityReport.Finding;
import dev.gyre.stream.api.CompatibilityReport.Verdict;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.SnapshotOrigin;
import dev.gyre.stream.checkpoint.StateRestorer;
import dev.gyre.stream.checkpoint.StoredSnapshot;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.Savepoint;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.io.LogSource;
import dev.gyre.stream.manifest.Compatibility;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.snapshot.Background;
import dev.gyre.stream.snapshot.BucketSnapshots;
import dev.gyre.stream.snapshot.SnapshotLocation;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.stage.OperatorChain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A comparison of a program with one snapshot that writes nothing, and opens no source or sink. It blocks the calling
 * thread.
 */
public final class SnapshotCheck {
    /** Gives a dry run a store on disk that no running job shares. */
    private static final long NO_GENERATION = -1;

    private final CommittedSnapshot snapshot;
    private final SnapshotStore store;

    /**
     * Creates the check of a snapshot.
     *
     * @param store must complete its promises on the calling thread, before the outermost call returns
     */
    public SnapshotCheck(CommittedSnapshot snapshot, SnapshotStore store) {
        this.snapshot = snapshot;
        this.store = store;
    }

    /** Returns the check of a snapshot in a job's folder, or in its part of a bucket. */
    public static SnapshotCheck of(CommittedSnapshot snapshot, SnapshotLocation location) {
        return new SnapshotCheck(snapshot, new BucketSnapshots(location, Background.INLINE));
    }

    /** Returns the check of a savepoint. One in a bucket is read with the default provider. */
    public static SnapshotCheck of(Savepoint savepoint) {
        return of(savepoint, Optional.empty());
    }

    /**
     * Returns the check of a savepoint.
     *
     * @param known a location with the provider for a savepoint in a bucket
     */
    public static SnapshotCheck of(Savepoint savepoint, Optional<SnapshotLocation> known) {
        return new SnapshotCheck(
                savepoint.snapshot(), BucketSnapshots.at(savepoint.folder(), known, Background.INLINE));
    }

    /**
     * Returns why the manifest forbids the program to resume from the snapshot. No state is read. A snapshot that cannot
     * be read is not refused here, because the workers retry and report that when they restore it.
     */
    public Optional<PermanentFailure> refusal(Plan plan) {
        return open() instanceof Outcome.Ok<StoredSnapshot>(var stored)
                ? Compatibility.refusal(Compatibility.compare(stored.state(), plan.program()))
                : Optional.empty();
    }

    /** Returns whether the snapshot is known to have nothing of an operator. */
    public boolean lacks(String operator) {
        return open() instanceof Outcome.Ok<StoredSnapshot>(var stored)
                && !stored.state().names().contains(operator)
                && stored.state()
                        .manifest()
                        .filter(manifest -> manifest.operators().containsKey(operator))
                        .isEmpty();
    }

    /**
     * Compares the manifest with the program, and restores the state of each operator that it accepts, as a worker
     * would. Only one operator's state is in memory at a time.
     *
     * @throws IllegalStateException if the snapshot cannot be read
     */
    public CompatibilityReport dryRun(Plan plan, Types types) {
        return dryRun(plan, types, List.of());
    }

    /** Runs the {@linkplain #dryRun(Plan, Types) dry run} for a savepoint, from which not every job can start. */
    public static CompatibilityReport dryRun(
            Savepoint savepoint, Optional<SnapshotLocation> known, Plan plan, Types types) {
        var refusals = new ArrayList<Finding>();
        Compatibility.compareKeyGroups(savepoint.groups(), plan.program()).ifPresent(refusals::add);
        for (var vertex : plan.vertices()) {
            if (vertex.part() instanceof Vertex.Part.Reads(LogSource<?> log)) {
                refusals.add(Finding.refusal(
                        vertex.name(),
                        OperatorProblem.LOG_SOURCE_NOT_PORTABLE.problem(
                                "reads the log of its own cluster, and positions in that log are meaningless in another"
                                        + " cluster: upgrade the job on its own data folders instead")));
            }
        }
        return of(savepoint, known).dryRun(plan, types, refusals);
    }

    private CompatibilityReport dryRun(Plan plan, Types types, List<Finding> refusals) {
        if (plan.disk().isEmpty()) {
            return compare(plan, types, refusals);
        }
        try (var lease = plan.disk().get().open(NO_GENERATION)) {
            return compare(plan.withBackend(lease.backend()), types, refusals);
        }
    }

    private CompatibilityReport compare(Plan plan, Types types, List<Finding> refusals) {
        var outcome = open();
        Outcomes.error(outcome).ifPresent(error -> {
            throw new IllegalStateException("the snapshot cannot be read: " + error.text());
        });
        var stored = outcome.orThrow();
        var report = Compatibility.compare(stored.state(), plan.program());
        var operators = keyedOperators(plan);
        var byName = new TreeMap<String, Finding>();
        report.findings().forEach(finding -> byName.put(finding.operator(), finding));
        refusals.forEach(finding -> byName.put(finding.operator(), finding));
        boolean hasSameGroups = !byName.containsKey(Compatibility.KEY_GROUPS);
        var findings = new ArrayList<Finding>();
        for (var finding : byName.values()) {
            var operator = Optional.<KeyedStateOperator<?>>ofNullable(operators.remove(finding.operator()));
            boolean isRestored = finding.verdict() == Verdict.KEEP || finding.verdict() == Verdict.MIGRATE;
            findings.add(isRestored && hasSameGroups ? restore(finding, operator, stored, plan, types) : finding);
        }
        var notes = new ArrayList<>(report.notes());
        if (!stored.state().keyedNames().isEmpty()) {
            notes.add("The types of the keys, and of state without an initial value, are known only to the job's"
                    + " functions. They are compared with the stored types when the first records arrive.");
        }
        return new CompatibilityReport(findings, notes);
    }

    private static Map<String, KeyedStateOperator<?>> keyedOperators(Plan plan) {
        var operators = new TreeMap<String, KeyedStateOperator<?>>();
        var chains = OperatorChain.Factory.forInspection(plan);
        for (var stage : plan.stages()) {
            chains.create(stage.root()).keyedOperators().forEach(operator -> operators.put(operator.name(), operator));
        }
        return operators;
    }

    /** Returns the finding for a name, amended by what restoring its state reveals. */
    private Finding restore(
            Finding finding, Optional<KeyedStateOperator<?>> operator, StoredSnapshot stored, Plan plan, Types types) {
        var name = finding.operator();
        var everything = Assignment.of(0, plan.groups(), List.of(0));
        var started = new Decision.GenerationStarted(1, everything, List.of(), List.of(), Optional.of(snapshot));
        var read = new CompletableFuture<RestoredState>();
        var restorer = new StateRestorer(plan, types, store, 0, started, SnapshotOrigin.FOREIGN);
        restorer.readGroupsOnDemand(() -> {});
        restorer.read(stored, name::equals, read::complete, read::completeExceptionally);
        try (var pages = plan.pageBudget().open()) {
            operator.ifPresent(keyed -> keyed.keepPagesIn(pages));
            if (read.isCompletedExceptionally()) {
                throw (RuntimeException) read.exceptionNow();
            }
            var restored = read.resultNow();
            restored.openLater(operator.stream().toList(), everything, 0);
            while (!restored.openSome(1)) {
                pages.reclaim();
                if (restored.awaitsStore()) {
                    throw new IllegalStateException("the store of a check has not answered at once");
                }
            }
            var details = new ArrayList<String>();
            if (!finding.explanation().isEmpty()) {
                details.add(finding.explanation());
            }
            var signature = restored.signature(name);
            if (operator.isPresent() && !signature.isEmpty()) {
                var states = signature.describeStates();
                details.add("has stored keys of type " + signature.describeKeys()
                        + (states.isEmpty() ? "" : " and state of type " + states));
            }
            long moved = restored.movedKeys(name);
            if (moved > 0) {
                details.add("keys that move to another key group: " + moved);
            }
            return new Finding(name, moved > 0 ? Verdict.MIGRATE : finding.verdict(), String.join("; ", details));
        } catch (PermanentFailure refusal) {
            return Finding.refusal(name, OperatorProblem.STATE_UNREADABLE.problem(refusal.reason()));
        }
    }

    private Outcome<StoredSnapshot> open() {
        return StoredSnapshot.open(store, snapshot).outcome();
    }
}
