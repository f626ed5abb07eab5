package dev.gyre.maelstrom.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.workloads.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The command line of a run, stored for replays.
 *
 * @param command the subcommand, such as {@code simulate}
 * @param flags its flags, with this run's seed and with absolute paths
 * @param nodeArguments the arguments of the nodes
 * @param release the release of Gyre that made the run, such as {@code 0.6.0}
 */
public record RunArguments(String command, List<String> flags, List<String> nodeArguments, String release) {
    /** The releases whose files have no release, but a format from 1 to 4. */
    private static final List<String> RELEASES_BY_FORMAT = List.of("0.2", "0.3", "0.4", "0.5");

    /** The name of the file in a run's folder. */
    public static final String FILE = "run.json";

    /** Copies the lists. */
    public RunArguments {
        flags = List.copyOf(flags);
        nodeArguments = List.copyOf(nodeArguments);
    }

    /** Writes the arguments to a run's folder. */
    public void write(StoreFolder folder) throws IOException {
        var object = Json.object().put("release", release).put("command", command);
        var flagArray = object.putArray("flags");
        flags.forEach(flagArray::add);
        var argumentArray = object.putArray("node-arguments");
        nodeArguments.forEach(argumentArray::add);
        Files.writeString(folder.resolve(FILE), object.toPrettyString() + "\n");
    }

    /** Reads the arguments from a run's folder. */
    public static RunArguments read(Path folder) throws IOException, UnreadableFile {
        var file = folder.resolve(FILE);
        try {
            var object = Json.parse(Files.readString(file));
            var command = object.path("command");
            if (!command.isTextual()) {
                throw new UnreadableFile(file + " has no \"command\" field; was it edited?");
            }
            return new RunArguments(
                    command.textValue(),
                    texts(file, object, "flags"),
                    texts(file, object, "node-arguments"),
                    release(object));
        } catch (NoSuchFileException e) {
            throw new UnreadableFile(
                    Files.isDirectory(folder)
                            ? folder + " has no " + FILE + "; specify the folder of a run made by this version, such as"
                                    + " store/broadcast/latest"
                            : folder + ": no such folder; specify the folder of a run, such as store/broadcast/latest");
        } catch (JsonProcessingException e) {
            throw new UnreadableFile(file + " is not JSON: " + e.getOriginalMessage() + "; was it edited?");
        }
    }

    private static String release(JsonNode object) {
        int format = Math.clamp(object.path("format").asInt(1), 1, RELEASES_BY_FORMAT.size());
        return object.path("release").asText(RELEASES_BY_FORMAT.get(format - 1));
    }

    private static List<String> texts(Path file, JsonNode object, String field) throws UnreadableFile {
        var texts = new ArrayList<String>();
        for (var text : object.path(field)) {
            if (!text.isTextual()) {
                throw new UnreadableFile(file + ": \"" + field + "\" must contain only strings; was it edited?");
            }
            texts.add(text.textValue());
        }
        return texts;
    }
}
