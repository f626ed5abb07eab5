package dev.gyre.core.search;

import dev.gyre.core.Outcome;
import dev.gyre.core.audit.Observations;
import dev.gyre.core.audit.Resource;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.nemesis.Faults;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The operations, faults, checks and assertions of one run of a scenario or a workload, or the sum of several. Not thread-safe.
 */
public final class SweepTotals {
    private final Map<String, Outcomes> operations = new TreeMap<>();
    private final Map<String, Injections> faults = new TreeMap<>();

    /** For the faults that are requests to the nodes, the number that were committed. */
    private final Map<String, Long> committed = new TreeMap<>();

    private final Sometimes sometimes = new Sometimes();
    private final Observations observations = new Observations();
    private int seeds;
    private int repeated;
    private boolean hasRequested;
    private boolean hasServed;
    private boolean isProbing;

    private record Injections(long count, int seeds) {
        Injections plus(Injections other) {
            return new Injections(count + other.count, seeds + other.seeds);
        }
    }

    private record Outcomes(long ok, long failed, long unknown) {
        static final Outcomes OK = new Outcomes(1, 0, 0);
        static final Outcomes FAILED = new Outcomes(0, 1, 0);
        static final Outcomes UNKNOWN = new Outcomes(0, 0, 1);

        Outcomes plus(Outcomes other) {
            return new Outcomes(ok + other.ok, failed + other.failed, unknown + other.unknown);
        }
    }

    /** Counts injections of a fault in this run. With a count of zero, the fault is listed even if it never occurs. */
    public void injected(String fault, long count) {
        long sum = injectionsOf(fault) + count;
        faults.put(fault, new Injections(sum, Long.signum(sum)));
    }

    /** Counts the requests of a fault, such as a rescale, that the nodes have committed. */
    public void committed(String fault, long count) {
        committed.merge(fault, count, Long::sum);
    }

    /** Counts an operation of a client. */
    public void answered(String type, Outcome<?> outcome) {
        var one = outcome instanceof Outcome.Ok
                ? Outcomes.OK
                : outcome instanceof Outcome.Unknown ? Outcomes.UNKNOWN : Outcomes.FAILED;
        operations.merge(type, one, Outcomes::plus);
        hasRequested |= !isProbing;
        hasServed |= !isProbing && RecoveryCheck.isServed(outcome);
    }

    /** Sets whether the operations that end are probes of liveness, which a node may serve without doing any work. */
    public void setProbing(boolean probes) {
        isProbing = probes;
    }

    /** Adds a seed, given the totals and the observations of its first run. */
    public void add(Sweep.Seed<?> seed, SweepTotals run, Observations observed) {
        seeds++;
        repeated += seed.isRepeated() ? 1 : 0;
        hasRequested |= run.hasRequested;
        hasServed |= run.hasServed;
        run.faults.forEach((fault, injections) -> faults.merge(fault, injections, Injections::plus));
        run.committed.forEach(this::committed);
        run.operations.forEach((type, outcomes) -> operations.merge(type, outcomes, Outcomes::plus));
        sometimes.addAll(run.sometimes);
        observations.addAll(observed);
    }

    /** Returns the number of seeds that were added. */
    public int seeds() {
        return seeds;
    }

    /** Returns the number of those that ran twice. */
    public int repeated() {
        return repeated;
    }

    /** Returns the {@code sometimes} assertions, to which a run adds its own. */
    public Sometimes sometimes() {
        return sometimes;
    }

    /** Returns the observations of the seeds that were added. */
    public Observations observations() {
        return observations;
    }

    /** Returns the faults that are listed. */
    public List<String> faults() {
        return List.copyOf(faults.keySet());
    }

    /** Returns how often a fault was injected. */
    public long injectionsOf(String fault) {
        var injections = faults.get(fault);
        return injections == null ? 0 : injections.count;
    }

    /** Returns how many requests of a fault were committed. */
    public long commitsOf(String fault) {
        return committed.getOrDefault(fault, 0L);
    }

    /** Returns the types of the operations that were made. */
    public List<String> operations() {
        return List.copyOf(operations.keySet());
    }

    /** Returns the number of operations of a type that succeeded. */
    public long served(String type) {
        var outcomes = operations.get(type);
        return outcomes == null ? 0 : outcomes.ok;
    }

    /** Returns whether there were operations besides probes, and none succeeded or failed because of the stored value. */
    public boolean hasNeverServed() {
        return hasRequested && !hasServed;
    }

    /** Returns the tables of the operations, the faults, the checks and the assertions, each followed by an empty line. */
    public List<String> lines() {
        var lines = new ArrayList<String>();
        if (!operations.isEmpty()) {
            lines.add(row("operation", "made", "ok", "failed", "unknown"));
            operations.forEach((type, all) ->
                    lines.add(row(type, all.ok + all.failed + all.unknown, all.ok, all.failed, all.unknown)
                            + (all.ok == 0 ? "  never served" : "")));
            lines.add("");
        }
        if (!faults.isEmpty()) {
            lines.add(row("fault", "injected", "in seeds"));
            faults.forEach((fault, all) -> lines.add(row(fault, all.count, all.seeds) + remark(fault)));
            lines.add("");
        }
        list(lines, "", observations.checkLines());
        list(lines, "sometimes ", sometimes.lines());
        return lines;
    }

    private static void list(List<String> lines, String prefix, List<String> entries) {
        entries.forEach(entry -> lines.add("  " + prefix + entry));
        if (!entries.isEmpty()) {
            lines.add("");
        }
    }

    private String remark(String fault) {
        var resource = Faults.resourceOf(fault);
        if (injectionsOf(fault) == 0) {
            return "  never injected";
        }
        if (resource != Resource.NODES && observations.effectsOf(fault) == 0) {
            return "  without effect: " + resource.absence();
        }
        return committed.containsKey(fault) ? "  " + commitsOf(fault) + " committed" : "";
    }

    private static String row(String kind, Object... cells) {
        var row = new StringBuilder(String.format(Locale.ROOT, "  %-15s", kind));
        for (var cell : cells) {
            row.append(String.format(Locale.ROOT, " %10s", cell));
        }
        return row.toString();
    }
}
