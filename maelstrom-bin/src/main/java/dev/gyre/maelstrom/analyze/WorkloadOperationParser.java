package dev.gyre.maelstrom.analyze;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.workloads.spec.MalformedReply;
import dev.gyre.workloads.spec.StoredHistoryEvent;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.util.function.Function;

/**
 * Reads operations as a workload has written them.
 *
 * @param json converts a value of the file
 */
record WorkloadOperationParser<I, O, V>(WorkloadSpec<I, O> workload, Function<V, JsonNode> json)
        implements InvocationPairing.Values<I, O, V> {
    @Override
    public I input(HistoryLine<V> invocation) throws UnreadableFile {
        try {
            return workload.readInput(event(invocation));
        } catch (MalformedReply e) {
            throw invocation.wrong(e.problem());
        }
    }

    @Override
    public O output(I input, HistoryLine<V> completion) throws UnreadableFile {
        try {
            return workload.readOutput(input, event(completion));
        } catch (MalformedReply e) {
            throw completion.wrong(e.problem());
        }
    }

    private StoredHistoryEvent event(HistoryLine<V> line) {
        return new StoredHistoryEvent(line.function(), json.apply(line.value()), line.details());
    }
}
