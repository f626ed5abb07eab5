package dev.gyre.core.simulation;

import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.audit.Observations;
import dev.gyre.core.audit.Resource;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.nemesis.Faults;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the runs of a sweep have found and covered: the findings, the faults that were injected, the checks that ran, the
 * outcomes of the clients' requests, and the
 * {@linkplain SimulationRun#sometimes sometimes assertions}. A seed that ran twice counts once.
 *
 * @see Simulation#onSummary
 */
public final class SweepSummary {
    /** The injections by the name of the fault. */
    private final Map<String, Injections> faults = new LinkedHashMap<>();

    private final Map<String, Outcomes> requests = new TreeMap<>();
    private final Sometimes sometimes = new Sometimes();
    private final Observations observations = new Observations();
    private int seeds;
    private int repeated;
    private long procedures;
    private boolean hasServed;

    private record Injections(long count, int seeds) {
        static final Injections NONE = new Injections(0, 0);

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

    private SweepSummary() {}

    /** Returns the summary of one run, which the run fills in. */
    static SweepSummary ofRun() {
        var summary = new SweepSummary();
        summary.seeds = 1;
        return summary;
    }

    /** Returns the summary of no runs, which lists the {@code allowed} kinds even if they never occur. */
    static SweepSummary empty(List<String> allowed) {
        var summary = new SweepSummary();
        allowed.forEach(kind -> summary.faults.put(kind, Injections.NONE));
        return summary;
    }

    void injected(String kind) {
        faults.put(kind, new Injections(faults.getOrDefault(kind, Injections.NONE).count + 1, 1));
    }

    void answered(String type, Outcome<?> outcome) {
        var one = outcome instanceof Outcome.Ok
                ? Outcomes.OK
                : outcome instanceof Outcome.Unknown ? Outcomes.UNKNOWN : Outcomes.FAILED;
        requests.merge(type, one, Outcomes::plus);
        hasServed |= RecoveryCheck.isServed(outcome);
    }

    /** Adds a finding if the clients made requests and none was served, because checks of safety then pass whatever the nodes do. */
    void reportIfNeverServed() {
        if (!requests.isEmpty() && !hasServed) {
            observations.add(
                    SimulationProblem.NEVER_SERVED.problem("no request was served in " + Wording.count(seeds, "seed")
                            + ", so the test has checked nothing. Look at the errors that the clients get"),
                    "",
                    true);
        }
    }

    void administered(int completedProcedures) {
        procedures += completedProcedures;
    }

    void repeatedOne() {
        repeated++;
    }

    void add(SweepSummary other) {
        seeds += other.seeds;
        procedures += other.procedures;
        hasServed |= other.hasServed;
        other.faults.forEach((kind, injections) -> faults.merge(kind, injections, Injections::plus));
        other.requests.forEach((type, outcomes) -> requests.merge(type, outcomes, Outcomes::plus));
        sometimes.addAll(other.sometimes);
    }

    Sometimes sometimes() {
        return sometimes;
    }

    Observations observations() {
        return observations;
    }

    /**
     * Returns the findings that did not fail a run, each by its first occurrence. Their codes are those of
     * {@link dev.gyre.core.SimulationProblem} and {@link dev.gyre.core.ServiceProblem}.
     *
     * @since 0.5.0
     */
    public List<Problem> findings() {
        return observations.findings();
    }

    /**
     * Returns how often the {@linkplain Invariants invariants} of a name were evaluated.
     *
     * @since 0.5.0
     */
    public long evaluationsOf(String invariant) {
        return observations.runsOf(InvariantChecker.checkName(invariant));
    }

    /**
     * Returns how often a fault of {@link Simulation#nemesis} took effect: the nodes used what it affects, such as their disks,
     * while it was active.
     *
     * @since 0.5.0
     */
    public long effectsOf(String fault) {
        return observations.effectsOf(fault);
    }

    /** Returns the number of seeds that ran. */
    public int seeds() {
        return seeds;
    }

    /** Returns the number of seeds that ran twice, to check that they are deterministic. */
    public int repeatedSeeds() {
        return repeated;
    }

    /**
     * Returns how often a fault of {@link Simulation#nemesis} was injected. A {@link Fault} of a plan or a scenario counts under the
     * name of the one with the same effect. Fault points count each time that one fires.
     *
     * @param fault its name, such as {@code kill-process}
     * @since 0.4.0
     */
    public long injectionsOf(String fault) {
        return faults.getOrDefault(fault, Injections.NONE).count;
    }

    /**
     * Returns the number of clients' requests that succeeded.
     *
     * @param type the wire name of the request, such as {@code read}
     */
    public long served(String type) {
        var outcomes = requests.get(type);
        return outcomes == null ? 0 : outcomes.ok;
    }

    /** Returns the number of seeds in which the sometimes assertion of this name held. */
    public int seedsWith(String name) {
        return sometimes.runsOf(name);
    }

    /** Returns the summary as text for people. The layout may change between releases. */
    @Override
    public String toString() {
        var lines = new ArrayList<String>();
        section(lines, "findings", observations.findingLines(true));
        lines.add(describeCoverage());
        return String.join("\n", lines);
    }

    /** Returns the text without the findings. */
    String describeCoverage() {
        var lines = new ArrayList<String>();
        lines.add(Wording.count(seeds, "seed") + " ran, " + repeated + " of them twice to check determinism");
        section(lines, "requests", describeRequests());
        section(lines, "faults", describeFaults());
        section(lines, "checks", observations.checkLines());
        section(lines, "operator", procedures == 0 ? List.of() : List.of(Wording.count(procedures, "procedure")));
        section(lines, "sometimes", sometimes.lines());
        return String.join("\n", lines);
    }

    private List<String> describeRequests() {
        var lines = new ArrayList<String>();
        requests.forEach((type, outcomes) -> lines.add(type + ": " + outcomes.ok + " ok, " + outcomes.failed
                + " failed, " + outcomes.unknown + " unknown" + (outcomes.ok == 0 ? " (never served)" : "")));
        return lines;
    }

    private List<String> describeFaults() {
        var lines = new ArrayList<String>();
        faults.forEach((kind, injections) -> lines.add(kind + ": "
                + (injections.count == 0
                        ? "never"
                        : Wording.count(injections.count, "time") + " in " + Wording.count(injections.seeds, "seed")
                                + idleness(kind))));
        return lines.isEmpty() ? List.of("none") : lines;
    }

    private String idleness(String fault) {
        var resource = Faults.resourceOf(fault);
        return resource == Resource.NODES || effectsOf(fault) > 0 ? "" : ", without effect: " + resource.absence();
    }

    private static void section(List<String> lines, String heading, List<String> entries) {
        for (int i = 0; i < entries.size(); i++) {
            lines.add("  %-10s %s".formatted(i == 0 ? heading : "", entries.get(i)));
        }
    }
}
