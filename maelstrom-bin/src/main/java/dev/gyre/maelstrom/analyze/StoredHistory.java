package dev.gyre.maelstrom.analyze;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.core.history.Operation;
import dev.gyre.maelstrom.store.HistoryFile;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Reads the history of a stored run. */
public final class StoredHistory {
    /** The format of a recorded error: its code, its name and an optional text. */
    private static final Pattern ERROR = Pattern.compile("([0-9]{1,9}) [^ :]+(?:: (.*))?", Pattern.DOTALL);

    private StoredHistory() {}

    /**
     * Reads the operations from a run's folder.
     *
     * @throws UnreadableFile if the history is missing or does not belong to the workload
     */
    public static <I, O> List<Operation<I, O>> read(Path folder, WorkloadSpec<I, O> workload)
            throws IOException, UnreadableFile {
        var file = folder.resolve(HistoryFile.NAME);
        var lines = new ArrayList<HistoryLine<JsonNode>>();
        int number = 0;
        for (var event : HistoryFile.read(file)) {
            number++;
            if (!event.isNemesis() && !event.function().equals(HistoryEvent.CRASH)) {
                lines.add(new HistoryLine<>(
                        file + ":" + number,
                        event.type(),
                        Integer.parseInt(event.process()),
                        event.function(),
                        event.atNanos(),
                        error(event.error()),
                        event.value(),
                        event.details()));
            }
        }
        return InvocationPairing.operations(lines, new WorkloadOperationParser<>(workload, Function.identity()));
    }

    private static RpcError error(Optional<String> text) {
        var matcher = ERROR.matcher(text.orElse(""));
        return matcher.matches()
                ? new RpcError(
                        new ErrorCode(Integer.parseInt(matcher.group(1))),
                        Optional.ofNullable(matcher.group(2)).orElse(""))
                : new RpcError(ErrorCode.TIMEOUT, text.orElse(""));
    }
}
