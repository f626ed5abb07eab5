package dev.gyre.workloads.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.nemesis.Agenda;
import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.core.search.Shrinkable;
import dev.gyre.workloads.operator.Rescaler;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;

/**
 * The parts of a simulated run that shrinking can remove. A script and a seed determine a run. Times count from the moment at
 * which clients may start. Final reads are not included, because they follow from the rest.
 *
 * @param nodes the node ids, in order; at least one. Worker {@code i} talks to node {@code i} modulo their number.
 * @param workers the number of concurrent workers, at least 1
 * @param timeLimitNanos how long the workers run
 * @param rescales whether nodes are asked to rescale their job
 * @param faults the faults, in time order
 * @param requests the requests, in time order
 */
public record Script(
        List<String> nodes,
        int workers,
        long timeLimitNanos,
        boolean rescales,
        List<ScheduledFault> faults,
        List<Request> requests)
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
        faults = List.copyOf(faults);
        requests = List.copyOf(requests);
        if (nodes.isEmpty() || workers < 1 || timeLimitNanos < 0) {
            throw new IllegalArgumentException(
                    "a run needs at least one node, at least one worker and a non-negative time limit, but"
                            + " has "
                            + nodes + ", " + workers + " and " + timeLimitNanos + " ns");
        }
    }

    /**
     * A scheduled client operation. If its worker is busy at that time, it is delayed.
     *
     * @param atNanos the time of the invocation
     * @param worker the index of the worker, from 0
     * @param newClient whether the worker's client is replaced first
     * @param function the kind of operation, such as {@code write}
     * @param value the input, as written in histories
     * @param details the further fields that the workload needs to decode the input
     */
    public record Request(
            long atNanos, int worker, boolean newClient, String function, JsonNode value, ObjectNode details) {
        /** Returns this request moved to another worker and time. */
        public Request by(int otherWorker, long nanos) {
            return new Request(nanos, otherWorker, newClient, function, value, details);
        }
    }

    /**
     * Extracts the requests invoked before {@code untilNanos} from a history, with times relative to {@code fromNanos}.
     */
    static List<Request> requestsOf(
            List<HistoryEvent> events, int workers, Agenda agenda, long fromNanos, long untilNanos) {
        var requests = new ArrayList<Request>();
        boolean newClient = false;
        for (var event : events) {
            if (event.type() != HistoryEvent.Type.INVOKE || agenda.timeAt(event.atNanos()) >= untilNanos) {
                continue;
            }
            if (event.function().equals(HistoryEvent.CRASH)) {
                newClient = true;
                continue;
            }
            int worker = Integer.parseInt(event.process()) % workers;
            requests.add(new Request(
                    agenda.timeAt(event.atNanos()) - fromNanos,
                    worker,
                    newClient,
                    event.function(),
                    event.value(),
                    event.details()));
            newClient = false;
        }
        return requests;
    }

    /** Returns the cuts that leave a short prefix, shortest first. A large run has often failed early. */
    public List<UnaryOperator<Script>> prefixes() {
        var cuts = new ArrayList<UnaryOperator<Script>>();
        for (int count = FIRST_PREFIX; count <= requests.size() / PREFIX_GROWTH; count *= PREFIX_GROWTH) {
            long endNanos = requests.get(count).atNanos();
            cuts.add(script -> script.timeLimitNanos > endNanos ? script.until(endNanos) : script);
        }
        return cuts;
    }

    @Override
    public String describeSize() {
        return Phrases.count(nodes.size(), "node") + ", " + Phrases.count(faults().size(), "fault") + " and "
                + Phrases.count(requests.size(), "operation");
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
                new Part<Script, Request>(Script::requests, Script::withRequests));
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
    public Script withFaults(List<ScheduledFault> others) {
        return new Script(nodes, workers, timeLimitNanos, rescales, others, requests);
    }

    @Override
    public Script withPlanned(LongPredicate keepsNanos) {
        return this; // all faults of a workload are those of the nemesis
    }

    private Script withRequests(List<Request> others) {
        return new Script(nodes, workers, timeLimitNanos, rescales, faults, others);
    }

    private Script withoutRescales() {
        return new Script(nodes, workers, timeLimitNanos, false, faults, requests);
    }

    /** Returns this script without a node and its workers. Another node must have a worker. */
    private Script without(String node) {
        int count = nodes.size();
        int gone = nodes.indexOf(node);
        var others = new ArrayList<>(nodes);
        others.remove(gone);
        var kept = requests.stream()
                .filter(request -> request.worker() % count != gone)
                .map(request -> request.by(moved(request.worker(), gone), request.atNanos()))
                .toList();
        var struck = ScheduledFault.withoutNode(faults(), node);
        int left = 0;
        for (int worker = 0; worker < workers; worker++) {
            left += worker % count == gone ? 0 : 1;
        }
        return new Script(others, left, timeLimitNanos, rescales, struck, kept);
    }

    /** Returns the new index of a remaining worker, chosen so that it keeps its node. */
    private int moved(int worker, int gone) {
        int place = worker % nodes.size();
        return worker / nodes.size() * (nodes.size() - 1) + (place > gone ? place - 1 : place);
    }

    /** Returns this script with each node's requests made by a single worker. */
    private Script withOneClientPerNode() {
        int count = nodes.size();
        var kept = requests.stream()
                .map(request -> request.by(request.worker() % count, request.atNanos()))
                .toList();
        return new Script(nodes, Math.min(workers, count), timeLimitNanos, rescales, faults, kept);
    }

    @Override
    public Script until(long limitNanos) {
        var struck = ScheduledFault.until(faults(), limitNanos);
        var kept = requests.stream()
                .filter(request -> request.atNanos() < limitNanos)
                .toList();
        return new Script(nodes, workers, limitNanos, rescales, struck, kept);
    }

    /** Returns the distinct times at which a request is made or a fault starts or ends, ascending. */
    private List<Long> moments() {
        var moments = new ArrayList<Long>();
        for (var strike : faults) {
            moments.add(strike.fromNanos());
            if (strike.untilNanos() != ScheduledFault.END) {
                moments.add(strike.untilNanos());
            }
        }
        requests.forEach(request -> moments.add(request.atNanos()));
        return moments.stream().distinct().sorted().toList();
    }

    /** Returns this script with everything from {@code fromNanos} on moved earlier by {@code byNanos}. */
    private Script earlier(long fromNanos, long byNanos) {
        var struck = faults.stream()
                .map(strike -> strike.at(
                        moved(strike.fromNanos(), fromNanos, byNanos), moved(strike.untilNanos(), fromNanos, byNanos)))
                .toList();
        var kept = requests.stream()
                .map(request -> request.by(request.worker(), moved(request.atNanos(), fromNanos, byNanos)))
                .toList();
        return new Script(nodes, workers, moved(timeLimitNanos, fromNanos, byNanos), rescales, struck, kept);
    }

    private static long moved(long nanos, long fromNanos, long byNanos) {
        return nanos >= fromNanos && nanos != ScheduledFault.END ? nanos - byNanos : nanos;
    }
}
