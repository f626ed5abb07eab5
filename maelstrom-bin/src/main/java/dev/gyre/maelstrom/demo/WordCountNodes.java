package dev.gyre.maelstrom.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.workloads.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The interface of {@code word-count-node}: its arguments, requests and output files. */
public final class WordCountNodes {
    /** The name of its executable. */
    public static final String EXECUTABLE = "word-count-node";

    private WordCountNodes() {}

    /**
     * The status of the job as one node sees it.
     *
     * @param phase the job's phase; {@code complete} at the end
     * @param leader the id of the leader, or an empty string if the node knows none
     * @param workers the ids of the nodes that run workers
     * @param generation the execution attempt, which increases with each recovery
     * @param snapshot the last committed snapshot, or 0 before the first
     * @param records the number of lines that this node has read since its process started
     */
    record Status(String phase, String leader, List<String> workers, long generation, long snapshot, long records) {
        boolean isComplete() {
            return phase.equals("complete");
        }
    }

    /**
     * Returns the command-line arguments of a node.
     *
     * @param input the absolute path of a text file or a folder of text files
     * @param output the absolute path of the folder for the totals
     */
    public static List<String> arguments(Path input, Path output, int workers, long linesASecond) {
        return List.of(
                "--input",
                input.toString(),
                "--output",
                output.toString(),
                "--workers",
                Integer.toString(workers),
                "--lines-a-second",
                Long.toString(linesASecond));
    }

    static ObjectNode askStatus() {
        return Json.body("job_status");
    }

    static ObjectNode askRescale(int workers) {
        return Json.body("rescale").put("workers", workers);
    }

    static boolean isRescaled(ObjectNode reply) {
        return reply.path("type").asText().equals("rescale_ok");
    }

    /** Decodes a job status; empty for any other reply, such as an error. */
    static Optional<Status> status(ObjectNode reply) {
        if (!reply.path("type").asText().equals("job_status_ok")) {
            return Optional.empty();
        }
        var workers = new ArrayList<String>();
        reply.path("workers").forEach(worker -> workers.add(worker.asText()));
        return Optional.of(new Status(
                reply.path("phase").asText(),
                reply.path("leader").asText(""),
                workers,
                reply.path("generation").asLong(),
                reply.path("snapshot").asLong(),
                reply.path("records").asLong()));
    }

    /**
     * Reads the totals that the nodes wrote. Each line holds a word, a tab and a count.
     *
     * @throws DemoFailure if a line is malformed or a word appears twice
     */
    static SortedMap<String, Long> totals(Path output) throws IOException, DemoFailure {
        var totals = new TreeMap<String, Long>();
        for (var file : TextInput.filesIn(output)) {
            int number = 0;
            for (var line : Files.readAllLines(file)) {
                number++;
                int tab = line.indexOf('\t');
                if (tab <= 0 || !line.substring(tab + 1).matches("[0-9]{1,18}")) {
                    throw new DemoFailure(
                            file + ":" + number + ": \"" + line + "\" is not a word followed by a tab and a count");
                }
                var word = line.substring(0, tab);
                var earlier = totals.put(word, Long.parseLong(line.substring(tab + 1)));
                if (earlier != null) {
                    throw new DemoFailure(
                            file + ":" + number + ": \"" + word + "\" appears a second time; its first total was "
                                    + earlier + ", and each total must be written only once");
                }
            }
        }
        return totals;
    }
}
