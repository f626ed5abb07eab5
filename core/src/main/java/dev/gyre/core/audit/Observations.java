package dev.gyre.core.audit;

import dev.gyre.core.Problem;
import dev.gyre.core.ServiceProblem;
import dev.gyre.core.SimulationProblem;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The findings of one or more runs, the checks that they made, and the faults that took effect in them. Not thread-safe. */
public final class Observations {
    /** A subject is a type of message, a field or a line of code, so more than this means that one contains data. */
    private static final int FINDINGS_MAX = 200;

    /**
     * A correct node may lose a few requests without a fault, for example in a needless election. So unanswered requests
     * fail a sweep only if they are one in this many of their type.
     */
    private static final int REQUESTS_PER_UNANSWERED = 4;

    /** The number of requests from which their share means something. */
    private static final int REQUESTS_MIN = 20;

    private final Map<String, Finding> findings = new LinkedHashMap<>();
    private final Map<String, Counter> checks = new TreeMap<>();
    private final Map<Load, Requests> requests =
            new TreeMap<>(Comparator.comparing(Load::type).thenComparing(Load::isCalm));
    private final Map<String, Counter> effects = new TreeMap<>();

    /** A number that its owner increments without a lookup. */
    public static final class Counter {
        private long count;

        /** Adds one. */
        public void increment() {
            count++;
        }
    }

    /** The first occurrence of a finding, and the numbers of all. */
    private record Finding(Problem problem, boolean isMistake, long count, int seeds, long firstSeed) {
        Finding plus(Finding later) {
            return new Finding(
                    problem, isMistake || later.isMistake, count + later.count, seeds + later.seeds, firstSeed);
        }
    }

    /**
     * The requests of one type, either those that no fault can have disturbed or the others.
     *
     * @param mayFail whether a large share without an answer fails the test
     */
    record Load(String type, boolean isCalm, boolean mayFail) {}

    private record Requests(long made, long unanswered, String example) {
        Requests plus(Requests later) {
            return new Requests(
                    made + later.made, unanswered + later.unanswered, unanswered > 0 ? example : later.example);
        }

        boolean isFrequent() {
            return made >= REQUESTS_MIN && unanswered * REQUESTS_PER_UNANSWERED >= made;
        }

        Problem problem(Load load) {
            return SimulationProblem.REQUEST_UNANSWERED.problem(unanswered + " of " + made + " \"" + load.type
                    + "\" requests"
                    + (load.isCalm ? "" : " during faults")
                    + " had no answer when their run ended, although their nodes stayed up and"
                    + " answered later ones, such as " + example + ". Answer every request, if only with an error");
        }
    }

    /** Creates the observations of no run. */
    public Observations() {}

    /** Returns the text of a finding that fails a test, with the way to allow it. */
    static String withRemedy(Problem problem) {
        var constant = problem.code().toUpperCase(Locale.ROOT).replace('-', '_');
        var type = Stream.of(ServiceProblem.values()).anyMatch(problem::is) ? "ServiceProblem" : "SimulationProblem";
        return problem + "\nIf this is intended, call Simulation.allow(" + type + "." + constant + "), or pass --allow "
                + problem.code() + " to maelstrom simulate.";
    }

    /**
     * Adds one occurrence of a finding.
     *
     * @param subject is equal for the occurrences that count as one finding
     */
    public void add(Problem problem, String subject) {
        add(problem, subject, false);
    }

    /** Adds a finding that, if it is a mistake, fails the test at its end unless that allows its code. */
    public void add(Problem problem, String subject, boolean isMistake) {
        merge(problem.code() + " " + subject, new Finding(problem, isMistake, 1, 0, 0));
    }

    private void merge(String key, Finding finding) {
        if (findings.size() < FINDINGS_MAX || finding.isMistake || findings.containsKey(key)) {
            findings.merge(key, finding, Finding::plus);
        }
    }

    /** Returns the counter of a check, which the summary lists from now on. */
    public Counter check(String name) {
        return checks.computeIfAbsent(name, absent -> new Counter());
    }

    void tookEffect(String fault) {
        effects.computeIfAbsent(fault, absent -> new Counter()).increment();
    }

    void requested(Load load, boolean isUnanswered, String example) {
        requests.merge(load, new Requests(1, isUnanswered ? 1 : 0, example), Requests::plus);
    }

    /** Attributes all findings so far to a seed. */
    void attributeTo(long seed) {
        findings.replaceAll((key, finding) -> new Finding(finding.problem, finding.isMistake, finding.count, 1, seed));
        requests.replaceAll((load, all) -> new Requests(all.made, all.unanswered, all.example + " of seed " + seed));
    }

    /** Adds the observations of later runs. */
    public void addAll(Observations later) {
        later.findings.forEach(this::merge);
        later.checks.forEach((name, counter) -> check(name).count += counter.count);
        later.requests.forEach((load, more) -> requests.merge(load, more, Requests::plus));
        later.effects.forEach(
                (fault, counter) -> effects.computeIfAbsent(fault, absent -> new Counter()).count += counter.count);
    }

    /** Returns the first occurrence of each finding. */
    public List<Problem> findings() {
        return Stream.concat(findings.values().stream().map(Finding::problem), unanswered(false))
                .toList();
    }

    /** Faults explain some unanswered requests, so of those that they may have disturbed only a large share is reported. */
    private Stream<Problem> unanswered(boolean mustBeUnexplained) {
        return requests.entrySet().stream()
                .filter(entry -> mustBeUnexplained
                        ? entry.getKey().mayFail && entry.getValue().isFrequent()
                        : entry.getValue().isFrequent() || (entry.getKey().isCalm && entry.getValue().unanswered > 0))
                .collect(Collectors.toMap(
                        entry -> entry.getKey().type,
                        entry -> entry.getValue().problem(entry.getKey()),
                        (disturbed, calm) -> calm,
                        TreeMap::new))
                .values()
                .stream();
    }

    /** Returns how often a check has run. */
    public long runsOf(String check) {
        var counter = checks.get(check);
        return counter == null ? 0 : counter.count;
    }

    /** Returns how often the nodes used what a fault affects while it was active. */
    public long effectsOf(String fault) {
        var counter = effects.get(fault);
        return counter == null ? 0 : counter.count;
    }

    /**
     * Adds a finding if a fault has never taken effect.
     *
     * @return the text of that finding, as the reason for a failure
     */
    public Optional<String> reportIfIdle(String fault, Resource resource) {
        if (effectsOf(fault) > 0) {
            return Optional.empty();
        }
        var problem = SimulationProblem.FAULT_WITHOUT_EFFECT.problem(
                "the fault \"" + fault + "\" had nothing to act on: " + resource.absence());
        add(problem, fault);
        return Optional.of(withRemedy(problem));
    }

    /** Returns the reasons why these runs fail together, although none has failed by itself. */
    public List<String> objections(FindingRules rules) {
        var idle = checks.entrySet().stream()
                .filter(entry -> entry.getValue().count == 0)
                .map(entry ->
                        "The " + entry.getKey() + " was never evaluated, because no node ran an object of its class.");
        var unanswered = unanswered(true)
                .filter(problem -> rules.fails(problem.code(), true))
                .map(Observations::withRemedy);
        return Stream.of(unanswered, failingFindings(rules).stream(), idle)
                .flatMap(reasons -> reasons)
                .toList();
    }

    /** Returns the findings that fail even a single run at its end: mistakes that are not allowed, and whatever is forbidden. */
    public List<String> failingFindings(FindingRules rules) {
        var single = findings.values().stream()
                .filter(finding -> rules.fails(finding.problem.code(), finding.isMistake))
                .map(finding -> finding.isMistake ? withRemedy(finding.problem) : finding.problem.toString());
        var unanswered = unanswered(false)
                .filter(problem -> rules.fails(problem.code(), false))
                .map(Problem::toString);
        return Stream.concat(single, unanswered).toList();
    }

    /** Returns a line for each finding, with the seeds in which it occurred if there were several runs. */
    public List<String> findingLines(boolean namesSeeds) {
        var lines = findings.values().stream().map(finding -> finding.problem + frequency(finding, namesSeeds));
        return Stream.concat(lines, unanswered(false).map(Problem::toString)).toList();
    }

    /** Returns the lines of the findings that are not yet in a set, and adds them to it. */
    public List<String> newFindingLines(Set<String> reported) {
        return findings.entrySet().stream()
                .filter(entry -> reported.add(entry.getKey()))
                .map(entry -> entry.getValue().problem.toString())
                .toList();
    }

    private static String frequency(Finding finding, boolean namesSeeds) {
        if (finding.count <= finding.seeds || finding.seeds == 0) {
            return namesSeeds && finding.seeds == 1 ? " (in seed " + finding.firstSeed + ")" : "";
        }
        return " (" + finding.count + " times" + (namesSeeds ? ", first in seed " + finding.firstSeed : "") + ")";
    }

    /** Returns a line for each check that says how often it has run. */
    public List<String> checkLines() {
        return checks.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue().count + " times")
                .toList();
    }
}
