package dev.gyre.workloads.shrink;

import java.util.function.LongPredicate;
import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.core.search.Shrinkable;
import dev.gyre.workloads.engine.FaultAndRequestSchedule;
import dev.gyre.workloads.engine.FaultAndRequestSchedule.Request;
import dev.gyre.workloads.engine.RunPlan;
import dev.gyre.workloads.operator.Rescaler;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The parts of a simulated run that shrinking can remove. A script and a seed determine a run.
 *
 * @param nodes the node ids, in order; at least one. Worker {@code i} talks to node {@code i} modulo their number.
 * @param workers the number of concurrent workers, at least 1
 * @param timeLimitNanos how long the workers run
 * @param rescales whether nodes are asked to rescale their job
 * @param schedule the faults and the client requests
 */
public record Script(
        List<String> nodes, int workers, long timeLimitNanos, boolean rescales, FaultAndRequestSchedule schedule)
        implements Shrinkable<Script> {
    /** The length to which irrelevant pauses are shortened: usually enough for messages between nodes to arrive. */
    private static final long PAUSE_NANOS = 1_000_000;

    /** The number of requests in the first prefix that is tried of a large run. It takes a fraction of a second. */
    private static final int FIRST_PREFIX = 1_000;

    /** Each prefix is this much shorter than the next and than the run, so together they cost a third of the run. */
    private static final int PREFIX_GROWTH = 4;

    /** Rejects a run without nodes or clients. */
    public Script {
        nodes = List.copyOf(nodes);
        if (nodes.isEmpty() || workers < 1 || timeLimitNanos < 0) {
            throw new IllegalArgumentException(
                    "a run needs at least one node, at least one worker and a non-negative time limit, but"
                            + " has "
                            + nodes + ", " + workers + " and " + timeLimitNanos + " ns");
        }
    }

    /** Returns the script of a run that was drawn from its seed. */
    static Script of(RunPlan plan, FaultAndRequestSchedule schedule) {
        var load = plan.load();
        return new Script(
                plan.nodes(),
                load.workers(),
                load.timeLimitNanos(),
                plan.faults().rescales(),
                schedule);
    }

    /** Returns the cuts that leave a short prefix, shortest first. A large run has often failed early. */
    List<UnaryOperator<Script>> prefixes() {
        var cuts = new ArrayList<UnaryOperator<Script>>();
        for (int count = FIRST_PREFIX; count <= schedule.requests().size() / PREFIX_GROWTH; count *= PREFIX_GROWTH) {
            long endNanos = schedule.requests().get(count).atNanos();
            cuts.add(script -> script.timeLimitNanos > endNanos ? script.until(endNanos) : script);
        }
        return cuts;
    }

    Script with(FaultAndRequestSchedule other) {
        return new Script(nodes, workers, timeLimitNanos, rescales, other);
    }

    @Override
    public String describeSize() {
        return Phrases.count(nodes.size(), "node") + ", " + Phrases.count(faults().size(), "fault") + " and "
                + Phrases.count(schedule.requests().size(), "operation");
    }

    /** Describes how much smaller this script is than the one from which it was shrunk. */
    public String describeShrinking(Script whole) {
        return "Shrunk from " + whole.describeSize() + " to " + describeSize();
    }

    @Override
    public List<Part<Script, ?>> parts() {
        return List.of(
                new Part<Script, String>(
                        script -> script.rescales ? List.of(Rescaler.NAME) : List.of(),
                        (script, none) -> script.withoutRescales()),
                new Part<Script, Request>(script -> script.schedule.requests(), Script::withRequests));
    }

    @Override
    public List<UnaryOperator<Script>> smallerClusters() {
        var changes = new ArrayList<UnaryOperator<Script>>();
        changes.add(Script::withOneClientPerNode);
        for (var node : nodes.reversed()) {
            changes.add(script -> script.nodes.size() > 1 && script.workers > 1 ? script.without(node) : script);
        }
        return changes;
    }

    @Override
    public List<UnaryOperator<Script>> shorterTimes() {
        var moments = moments();
        long last = moments.isEmpty() ? 0 : moments.getLast();
        var changes = new ArrayList<UnaryOperator<Script>>();
        changes.add(script -> script.until(Math.min(timeLimitNanos, last + PAUSE_NANOS)));
        for (int i = moments.size() - 1; i >= 0; i--) {
            long moment = moments.get(i);
            long pause = moment - (i == 0 ? 0 : moments.get(i - 1) + PAUSE_NANOS);
            if (pause > 0) {
                changes.add(script -> script.earlier(moment, pause));
            }
        }
        return changes;
    }

    @Override
    public List<ScheduledFault> faults() {
        return schedule.faults();
    }

    @Override
    public Script withFaults(List<ScheduledFault> faults) {
        return with(new FaultAndRequestSchedule(faults, schedule.requests()));
    }

    @Override
    public Script withPlanned(LongPredicate keepsNanos) {
        return this; // all faults of a workload are those of the nemesis
    }

    Script withRequests(List<Request> requests) {
        return with(new FaultAndRequestSchedule(schedule.faults(), requests));
    }

    Script withoutRescales() {
        return new Script(nodes, workers, timeLimitNanos, false, schedule);
    }

    /** Returns this script without a node and its workers. Another node must have a worker. */
    Script without(String node) {
        int count = nodes.size();
        int gone = nodes.indexOf(node);
        var others = new ArrayList<>(nodes);
        others.remove(gone);
        var requests = schedule.requests().stream()
                .filter(request -> request.worker() % count != gone)
                .map(request -> request.by(moved(request.worker(), gone), request.atNanos()))
                .toList();
        var faults = ScheduledFault.withoutNode(faults(), node);
        int left = 0;
        for (int worker = 0; worker < workers; worker++) {
            left += worker % count == gone ? 0 : 1;
        }
        return new Script(others, left, timeLimitNanos, rescales, new FaultAndRequestSchedule(faults, requests));
    }

    /** Returns the new index of a remaining worker, chosen so that it keeps its node. */
    private int moved(int worker, int gone) {
        int place = worker % nodes.size();
        return worker / nodes.size() * (nodes.size() - 1) + (place > gone ? place - 1 : place);
    }

    /** Returns this script with each node's requests made by a single worker. */
    Script withOneClientPerNode() {
        int count = nodes.size();
        var requests = schedule.requests().stream()
                .map(request -> request.by(request.worker() % count, request.atNanos()))
                .toList();
        return new Script(nodes, Math.min(workers, count), timeLimitNanos, rescales, schedule).withRequests(requests);
    }

    @Override
    public Script until(long limitNanos) {
        var faults = ScheduledFault.until(faults(), limitNanos);
        var requests = schedule.requests().stream()
                .filter(request -> request.atNanos() < limitNanos)
                .toList();
        return new Script(nodes, workers, limitNanos, rescales, new FaultAndRequestSchedule(faults, requests));
    }

    /** Returns the distinct times at which a request is made or a fault starts or ends, ascending. */
    List<Long> moments() {
        var moments = new ArrayList<Long>();
        for (var strike : schedule.faults()) {
            moments.add(strike.fromNanos());
            if (strike.untilNanos() != ScheduledFault.END) {
                moments.add(strike.untilNanos());
            }
        }
        schedule.requests().forEach(request -> moments.add(request.atNanos()));
        return moments.stream().distinct().sorted().toList();
    }

    /** Returns this script with everything from {@code fromNanos} on moved earlier by {@code byNanos}. */
    Script earlier(long fromNanos, long byNanos) {
        var faults = schedule.faults().stream()
                .map(strike -> strike.at(
                        moved(strike.fromNanos(), fromNanos, byNanos), moved(strike.untilNanos(), fromNanos, byNanos)))
                .toList();
        var requests = schedule.requests().stream()
                .map(request -> request.by(request.worker(), moved(request.atNanos(), fromNanos, byNanos)))
                .toList();
        return new Script(
                nodes,
                workers,
                moved(timeLimitNanos, fromNanos, byNanos),
                rescales,
                new FaultAndRequestSchedule(faults, requests));
    }

    private static long moved(long nanos, long fromNanos, long byNanos) {
        return nanos >= fromNanos && nanos != ScheduledFault.END ? nanos - byNanos : nanos;
    }
}
