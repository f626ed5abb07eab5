package dev.gyre.workloads.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.nemesis.Agenda;
import dev.gyre.core.nemesis.ScheduledFault;
import java.util.ArrayList;
import java.util.List;

/**
 * The faults and client requests of a run, with their times. Most runs draw them from a seed and record them here, so
 * that another run can follow all or part of them. Times count from the moment at which clients may start. Final reads
 * are not included, because they follow from the rest.
 *
 * @param faults the faults, in time order
 * @param requests the requests, in time order
 */
public record FaultAndRequestSchedule(List<ScheduledFault> faults, List<Request> requests) {
    /** Copies the lists. */
    public FaultAndRequestSchedule {
        faults = List.copyOf(faults);
        requests = List.copyOf(requests);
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
    static List<Request> requests(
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
}
