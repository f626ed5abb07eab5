package dev.gyre.maelstrom.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.maelstrom.nemesis.ScheduledFault;
import java.util.ArrayList;
import java.util.List;

/**
 * Which faults strike in a run, and what clients ask for, and when. Drawn from a seed in most runs, and recorded there; another run can
 * follow it, or a part of it. Times are counted from the first moment in which clients may work. What clients read at the end of a run is not
 * in it, since that follows from the rest.
 *
 * @param faults in order of time
 * @param requests in order of time
 */
public record FaultAndRequestSchedule(List<ScheduledFault> faults, List<Request> requests) {
    /** Keeps copies. */
    public FaultAndRequestSchedule {
        faults = List.copyOf(faults);
        requests = List.copyOf(requests);
    }

    /**
     * An operation that a client is to ask for. If its worker is busy then, it waits for it.
     *
     * @param atNanos when
     * @param worker the worker, from 0
     * @param newClient whether the worker's client breaks down before it
     * @param function its kind, such as {@code write}
     * @param value what is asked, as in histories
     * @param details further fields that the workload needs to read it, as in histories
     */
    public record Request(
            long atNanos, int worker, boolean newClient, String function, JsonNode value, ObjectNode details) {
        /** The same request at another time, by another worker. */
        public Request by(int otherWorker, long nanos) {
            return new Request(nanos, otherWorker, newClient, function, value, details);
        }
    }

    /** What was asked for in a part of a history that begins with the run's operations. */
    static List<Request> requests(List<HistoryEvent> events, int workers, long fromNanos, long untilNanos) {
        var requests = new ArrayList<Request>();
        boolean newClient = false;
        for (var event : events) {
            if (event.type() != HistoryEvent.Type.INVOKE || event.atNanos() >= untilNanos) {
                continue;
            }
            if (event.function().equals(HistoryEvent.CRASH)) {
                newClient = true;
                continue;
            }
            int worker = Integer.parseInt(event.process()) % workers;
            requests.add(new Request(
                    event.atNanos() - fromNanos, worker, newClient, event.function(), event.value(), event.details()));
            newClient = false;
        }
        return requests;
    }
}
