package dev.gyre.maelstrom.analyze;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.maelstrom.workload.MalformedReply;
import dev.gyre.maelstrom.workload.StoredHistoryEvent;
import dev.gyre.maelstrom.workload.Workload;

/** Reads operations as a workload has written them. */
record WorkloadOperationParser<I, O>(Workload<I, O> workload) implements InvocationPairing.Values<I, O, JsonNode> {
    @Override
    public I input(HistoryLine<JsonNode> invocation) throws UnreadableFile {
        try {
            return workload.readInput(event(invocation));
        } catch (MalformedReply e) {
            throw new UnreadableFile(invocation.where() + ": " + e.problem());
        }
    }

    @Override
    public O output(I input, HistoryLine<JsonNode> completion) throws UnreadableFile {
        try {
            return workload.readOutput(input, event(completion));
        } catch (MalformedReply e) {
            throw new UnreadableFile(completion.where() + ": " + e.problem());
        }
    }

    private static StoredHistoryEvent event(HistoryLine<JsonNode> line) {
        return new StoredHistoryEvent(line.function(), line.value(), line.details());
    }
}
