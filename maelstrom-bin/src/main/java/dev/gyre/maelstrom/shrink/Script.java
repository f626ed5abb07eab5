package dev.gyre.maelstrom.shrink;

import dev.gyre.maelstrom.engine.FaultAndRequestSchedule;
import dev.gyre.maelstrom.engine.FaultAndRequestSchedule.Request;
import dev.gyre.maelstrom.engine.RunPlan;
import dev.gyre.maelstrom.nemesis.ScheduledFault;
import java.util.ArrayList;
import java.util.List;

/**
 * All of a simulated run that can be taken away. Together with the seed, which decides the rest, it fixes the run.
 *
 * @param nodes their names, in order; at least one. Worker {@code i} talks to node {@code i} mod their number
 * @param workers how many clients work at a time, at least 1
 * @param timeLimitNanos how long clients work
 * @param rescales whether nodes are asked to rescale their job
 * @param schedule the faults, and what clients ask for
 */
public record Script(
        List<String> nodes, int workers, long timeLimitNanos, boolean rescales, FaultAndRequestSchedule schedule) {
    /** Rejects a run without nodes or clients. */
    public Script {
        nodes = List.copyOf(nodes);
        if (nodes.isEmpty() || workers < 1 || timeLimitNanos < 0) {
            throw new IllegalArgumentException("a run has at least one node, one worker and a time limit from 0, not "
                    + nodes + ", " + workers + " and " + timeLimitNanos + " ns");
        }
    }

    /** What a run did that was drawn from its seed. */
    static Script of(RunPlan plan, FaultAndRequestSchedule schedule) {
        var load = plan.load();
        return new Script(
                plan.nodes(),
                load.workers(),
                load.timeLimitNanos(),
                plan.faults().rescales(),
                schedule);
    }

    /** How many faults strike and operations are asked for. */
    public int size() {
        return schedule.faults().size() + schedule.requests().size();
    }

    Script with(FaultAndRequestSchedule other) {
        return new Script(nodes, workers, timeLimitNanos, rescales, other);
    }

    Script withFaults(List<ScheduledFault> faults) {
        return with(new FaultAndRequestSchedule(faults, schedule.requests()));
    }

    Script withRequests(List<Request> requests) {
        return with(new FaultAndRequestSchedule(schedule.faults(), requests));
    }

    Script withoutRescales() {
        return new Script(nodes, workers, timeLimitNanos, false, schedule);
    }

    /** The same run in a cluster without a node, and without the clients that talk to it. There must be clients that talk to others. */
    Script without(String node) {
        int count = nodes.size();
        int gone = nodes.indexOf(node);
        var others = new ArrayList<>(nodes);
        others.remove(gone);
        var requests = schedule.requests().stream()
                .filter(request -> request.worker() % count != gone)
                .map(request -> request.by(moved(request.worker(), gone), request.atNanos()))
                .toList();
        var faults = schedule.faults().stream()
                .map(strike -> strike.without(node))
                .filter(strike -> !strike.what().isEmpty())
                .toList();
        int left = 0;
        for (int worker = 0; worker < workers; worker++) {
            left += worker % count == gone ? 0 : 1;
        }
        return new Script(others, left, timeLimitNanos, rescales, new FaultAndRequestSchedule(faults, requests));
    }

    /** The new number of a worker whose node stays, so that it talks to the same node as before. */
    private int moved(int worker, int gone) {
        int place = worker % nodes.size();
        return worker / nodes.size() * (nodes.size() - 1) + (place > gone ? place - 1 : place);
    }

    /** The same operations by a single client for each node. */
    Script withOneClientPerNode() {
        int count = nodes.size();
        var requests = schedule.requests().stream()
                .map(request -> request.by(request.worker() % count, request.atNanos()))
                .toList();
        return new Script(nodes, Math.min(workers, count), timeLimitNanos, rescales, schedule).withRequests(requests);
    }

    /** The same run, but clients stop earlier, and all faults are repaired then. */
    Script until(long limitNanos) {
        var faults = schedule.faults().stream()
                .filter(strike -> strike.fromNanos() < limitNanos)
                .map(strike ->
                        strike.untilNanos() < limitNanos ? strike : strike.at(strike.fromNanos(), ScheduledFault.END))
                .toList();
        var requests = schedule.requests().stream()
                .filter(request -> request.atNanos() < limitNanos)
                .toList();
        return new Script(nodes, workers, limitNanos, rescales, new FaultAndRequestSchedule(faults, requests));
    }

    /** All times at which something begins or is repaired, in order. */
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

    /** The same run, but everything from a moment on happens earlier. */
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
