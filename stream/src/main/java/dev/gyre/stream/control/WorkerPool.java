package dev.gyre.stream.control;

import dev.gyre.core.Problem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The leader's view of the nodes that can work, and the entries that follow from it: it numbers new members, moves the
 * job off workers that are leaving, brings it back to the desired number of workers, and switches it to another program.
 *
 * <p>The job switches when more than half of the members have an accepted program. Counting members, and not live
 * workers, keeps crashes from switching it back and forth. It also switches when its last workers are leaving.
 *
 * <p>Everything here is soft state. Workers repeat their messages, so a new leader learns it again.
 */
final class WorkerPool {
    /** Keeps a finding readable when a large cluster falls apart. */
    private static final int MAX_NAMED_CUTS = 10;

    private final ControlState state;
    private final ControlSettings settings;
    private final LinkCuts cuts;

    /** The incarnations that are shutting down or being removed, by worker. */
    private final SortedMap<Integer, Long> leaving = new TreeMap<>();

    private final SortedMap<Integer, Announcement.Configured> configured = new TreeMap<>();
    private final SortedMap<Integer, Announcement.Checked> checked = new TreeMap<>();

    private Optional<Announcement.LacksSource> lacking = Optional.empty();

    /** For how long the job could have been rescaled to the same workers. */
    private final TimeSinceChange<List<Optional<Long>>> target = new TimeSinceChange<>();

    private List<String> peers = List.of();
    private List<String> members = List.of();

    WorkerPool(ControlState state, ControlSettings settings) {
        this.state = state;
        this.settings = settings;
        this.cuts = new LinkCuts(state, settings.heartbeatTimeout());
    }

    /** See {@link Coordinator#setNodes}. */
    void setNodes(List<String> newPeers, List<String> newMembers) {
        peers = newPeers;
        members = newMembers;
    }

    /** Forgets what the workers have said, when leadership changes. */
    void forget() {
        leaving.clear();
        configured.clear();
        checked.clear();
        lacking = Optional.empty();
        target.forget();
        cuts.forget();
    }

    void heartbeat(Report.Alive heartbeat, long nowNanos) {
        if (isAlive(heartbeat.worker(), heartbeat.incarnation())) {
            cuts.report(heartbeat.worker(), heartbeat.links().orElse(Report.LinkView.NONE), nowNanos);
        }
    }

    /** Returns whether the running generation needs a link that is cut. */
    boolean isGenerationCut() {
        return !cuts.among(state.operation().map(Operation::participants).orElseGet(state::workers))
                .isEmpty();
    }

    /** Returns a finding that names the cut links between the members, if there are any. */
    Optional<Problem> cutFinding() {
        return describe(cuts.all());
    }

    /** Returns why some workers cannot work together, if a link between them is cut. */
    Optional<Problem> cutAmong(List<Integer> workers) {
        return describe(cuts.among(workers));
    }

    private Optional<Problem> describe(Collection<LinkCuts.Pair> pairs) {
        if (pairs.isEmpty()) {
            return Optional.empty();
        }
        var links = pairs.stream()
                .filter(pair -> pair.second() < state.nodes().size())
                .map(pair ->
                        List.of(state.nodes().get(pair.first()), state.nodes().get(pair.second())))
                .filter(members::containsAll)
                .limit(MAX_NAMED_CUTS)
                .map(ends -> "between " + String.join(" and ", ends))
                .collect(Collectors.joining(", and "));
        return links.isEmpty()
                ? Optional.empty()
                : Optional.of(JobProblem.LINK_CUT.problem("the network is cut " + links
                        + ", although these nodes are running. The job uses at most one end of a cut link, and takes"
                        + " the other back when it heals. Check the routes and firewalls in both directions"));
    }

    void leaves(int worker, long incarnation) {
        leaving.merge(worker, incarnation, Math::max);
    }

    void announce(int worker, Announcement announcement) {
        if (isAlive(worker, announcement.incarnation())) {
            switch (announcement) {
                case Announcement.Configured setting -> configured.put(worker, setting);
                case Announcement.Checked check -> checked.put(worker, check);
                case Announcement.LacksSource source -> lacking = Optional.of(source);
            }
        }
    }

    private boolean isAlive(int worker, long incarnation) {
        return state.isAlive(worker) && state.incarnation(worker).orElseThrow() == incarnation;
    }

    private boolean isLeaving(int worker) {
        var incarnation = leaving.get(worker);
        return incarnation != null && isAlive(worker, incarnation);
    }

    /**
     * Returns the live workers that have the job's program and are not leaving, in ascending order. Of two whose link is cut,
     * at most one is available.
     */
    List<Integer> available() {
        return available(false);
    }

    private List<Integer> available(boolean isCautious) {
        var available = cuts.connected(state.eligible(), isCautious); // a leaving worker has to hand over its state
        available.removeIf(this::isLeaving);
        return available;
    }

    /**
     * Returns at most {@code most} available workers in ascending order, preferring current workers to spare ones. It takes no
     * spare with a link that is down, because a new leader does not know yet whether that link is cut.
     */
    List<Integer> choose(int most) {
        return choose(most, available(true));
    }

    /** Returns the workers for a user's request like {@link #choose}, but from all that are {@link #available}. */
    List<Integer> chooseAsRequested(int most) {
        return choose(most, available());
    }

    private List<Integer> choose(int most, List<Integer> available) {
        var order = new LinkedHashSet<>(state.workers());
        order.retainAll(available);
        order.addAll(available);
        return order.stream().limit(most).sorted().toList();
    }

    /** Returns an entry that records what the members or their workers have made known, or lets a worker leave. */
    Optional<ControlEntry> update() {
        return registration()
                .or(this::verdict)
                .or(this::setting)
                .or(this::departure)
                .or(this::droppedSource);
    }

    private Optional<ControlEntry> droppedSource() {
        var source = lacking.filter(one -> state.isListed(one.source()));
        lacking = Optional.empty();
        return source.map(one -> new ControlEntry.DropSource(one.generation(), one.source()));
    }

    private Optional<ControlEntry> registration() {
        if (state.nodes().containsAll(members)) {
            return Optional.empty();
        }
        var nodes = new LinkedHashSet<>(state.nodes().isEmpty() ? peers : List.<String>of());
        nodes.addAll(members);
        return Optional.of(new ControlEntry.RegisterNodes(List.copyOf(nodes), settings.workersToBegin()));
    }

    private Optional<ControlEntry> verdict() {
        if (checked.isEmpty()) {
            return Optional.empty();
        }
        var first = checked.pollFirstEntry();
        var check = first.getValue();
        return state.programOf(first.getKey())
                .filter(program -> isAlive(first.getKey(), check.incarnation())
                        && state.verdict(first.getKey()).isEmpty())
                .map(program ->
                        new ControlEntry.ProgramChecked(program.fingerprint(), check.against(), check.refusal()));
    }

    /** Adopts a changed setting once all live workers have it, so that it applies once in a rolling restart. */
    private Optional<ControlEntry> setting() {
        if (configured.isEmpty()) {
            return Optional.empty();
        }
        int before = state.configuredWorkers().orElse(0);
        configured
                .entrySet()
                .removeIf(one -> one.getValue().workers() == before
                        || !isAlive(one.getKey(), one.getValue().incarnation()));
        var settingsOfWorkers = configured.values().stream()
                .map(Announcement.Configured::workers)
                .distinct()
                .toList();
        return settingsOfWorkers.size() == 1 && configured.keySet().containsAll(state.alive())
                ? Optional.of(new ControlEntry.ConfigureWorkers(before, settingsOfWorkers.getFirst()))
                : Optional.empty();
    }

    /** Ends the incarnation of a worker that is no longer a member, or is leaving and has no work or no successor. */
    private Optional<ControlEntry> departure() {
        var nodes = state.nodes();
        for (int worker = 0; worker < nodes.size() && !members.isEmpty(); worker++) {
            if (state.isAlive(worker) && !members.contains(nodes.get(worker))) {
                return Optional.of(new ControlEntry.WorkerLeft(
                        worker, state.incarnation(worker).orElseThrow()));
            }
        }
        leaving.keySet().removeIf(worker -> !isLeaving(worker));
        for (var one : leaving.entrySet()) {
            if (!state.takesPart(one.getKey())
                    || (available().isEmpty() && successor().isEmpty())) {
                return Optional.of(new ControlEntry.WorkerLeft(one.getKey(), one.getValue()));
            }
        }
        return Optional.empty();
    }

    /** Returns a worker to whose program the job should switch, if there is one. */
    private Optional<Integer> successor() {
        var candidates = new TreeMap<String, List<Integer>>();
        for (int worker : state.alive()) {
            var verdict = state.verdict(worker).filter(one -> one.refusal().isEmpty());
            if (verdict.isPresent() && !state.hasCurrentProgram(worker) && !isLeaving(worker)) {
                candidates
                        .computeIfAbsent(verdict.get().program(), program -> new ArrayList<>())
                        .add(worker);
            }
        }
        List<Integer> largest = List.of();
        for (var group : candidates.values()) {
            largest = group.size() > largest.size() ? group : largest;
        }
        return !largest.isEmpty() && (isMajority(largest) || available().isEmpty())
                ? Optional.of(largest.getFirst())
                : Optional.empty();
    }

    private boolean isMajority(List<Integer> workers) {
        return 2 * workers.size() > Math.max(members.size(), state.alive().size());
    }

    /** Returns whether the next generation would change the job's program although at most half of the nodes have it. */
    boolean wouldMinorityChangeProgram() {
        var eligible = state.eligible();
        return state.hasRun()
                && !eligible.isEmpty()
                && !state.hasCurrentProgram(eligible.getFirst())
                && !isMajority(eligible);
    }

    /** Returns whether only workers with a refused program could start, while some member may return with another. */
    boolean awaitsFittingProgram() {
        var eligible = state.eligible();
        return !eligible.isEmpty()
                && state.verdict(eligible.getFirst())
                        .flatMap(ProgramVerdict::refusal)
                        .isPresent()
                && state.alive().size() < members.size();
    }

    /** Returns whether the job can return to the program of its last snapshot, which it has left since. */
    boolean canRevert() {
        return state.isProgramOnTrial() && state.alive().stream().anyMatch(state::hasSnapshotProgram);
    }

    /**
     * Returns the entry that brings an idle job closer to the workers that it should have.
     *
     * @param maySnapshot false while a snapshot that has failed must not be retried yet
     */
    Optional<ControlEntry> reshape(boolean maySnapshot, long nowNanos) {
        var workers = state.workers();
        if (state.alive().size() > state.eligible().size()) {
            var successor = successor().filter(worker -> maySnapshot);
            if (successor.isPresent()) {
                return Optional.of(new ControlEntry.BeginUpgrade(
                        state.nextSnapshot(), state.generation(), state.version(), successor.get()));
            }
        }
        int desired = Math.min(state.desiredWorkers().orElse(workers.size()), state.groups());
        if (leaving.isEmpty() && desired == workers.size()) {
            return Optional.empty();
        }
        var chosen = choose(desired);
        if (chosen.isEmpty() || chosen.equals(workers)) {
            target.forget(); // a worker whose link heals has to settle again
            return Optional.empty();
        }
        var rescale = new ControlEntry.BeginRescale(state.nextVersion(), state.generation(), chosen, Optional.empty());
        return workers.stream().anyMatch(this::isLeaving)
                ? Optional.of(rescale)
                : whenSettled(rescale, maySnapshot, nowNanos);
    }

    /**
     * Delays a rescale that is not urgent until its workers have been alive for a heartbeat timeout, and the generation
     * has committed a snapshot. So the job makes progress even if a node fails each time that it has joined.
     */
    private Optional<ControlEntry> whenSettled(ControlEntry.BeginRescale rescale, boolean maySnapshot, long nowNanos) {
        var incarnations = rescale.workers().stream().map(state::incarnation).toList();
        if (target.age(incarnations, nowNanos) < settings.heartbeatTimeout().toNanos() || state.areSourcesFinished()) {
            return Optional.empty();
        }
        if (state.lastCommitted()
                .filter(last -> last.generation() == state.generation())
                .isPresent()) {
            return Optional.of(rescale);
        }
        return maySnapshot
                ? Optional.of(new ControlEntry.BeginSnapshot(
                        state.nextSnapshot(), state.generation(), state.version(), Optional.empty()))
                : Optional.empty();
    }
}
