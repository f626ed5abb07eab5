package dev.gyre.maelstrom.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.workloads.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A short training run that loads the classes a typical run needs, so that the JVM can store them in a class cache. The
 * launcher starts it once and ignores its verdict. The class also acts as the node under test, and answers every
 * request with {@code ok}.
 */
public final class ClassCacheTraining {
    private static final String AS_NODE = "node";

    private ClassCacheTraining() {}

    /** Runs the training, or one of its nodes if the first argument is {@code node}. */
    public static void main(String[] arguments) throws IOException {
        if (arguments.length > 0 && arguments[0].equals(AS_NODE)) {
            answer();
        } else {
            train();
        }
    }

    private static void train() throws IOException {
        var folder = Files.createTempDirectory("gyre-rehearsal");
        try {
            var silence = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
            var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
            var flags = "test -w broadcast --node-count 2 --time-limit 0.6 --rate 100 --nemesis partition --latency 1"
                    + " --nemesis-interval 0.1 --final-wait 0 --bin";
            var node = Stream.of(
                    java,
                    "--",
                    "-cp",
                    System.getProperty("java.class.path"),
                    ClassCacheTraining.class.getName(),
                    AS_NODE);
            var workbench = new Maelstrom(new Console(silence, silence, true), folder);
            for (var workload : List.of("lin-kv", "broadcast")) {
                workbench.run(
                        "simulate",
                        "-w",
                        workload,
                        "--bin",
                        workload,
                        "--concurrency=2n",
                        "--nemesis=all",
                        "--seeds=2");
            }
            workbench.run(Stream.concat(Stream.of(flags.split(" ")), node).toArray(String[]::new));
        } finally {
            delete(folder);
        }
    }

    private static void delete(Path folder) throws IOException {
        List<Path> files;
        try (var walk = Files.walk(folder)) {
            files = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (var file : files) {
            Files.delete(file);
        }
    }

    private static void answer() throws IOException {
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        var out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            if (Json.parse(line) instanceof ObjectNode message) {
                out.println(reply(message));
            }
        }
    }

    private static ObjectNode reply(ObjectNode message) {
        var request = message.path("body");
        String type = request.path("type").asText();
        var body = Json.body(type + "_ok");
        body.set("in_reply_to", request.path("msg_id"));
        if (type.equals("read")) {
            body.putArray("messages").add(0);
        }
        var reply = Json.object();
        reply.set("src", message.path("dest"));
        reply.set("dest", message.path("src"));
        reply.set("body", body);
        return reply;
    }
}
