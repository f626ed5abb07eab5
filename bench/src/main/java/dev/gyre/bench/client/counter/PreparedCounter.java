package dev.gyre.bench.client.counter;

import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Contender;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Servers;
import dev.gyre.core.host.NetworkHost;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/**
 * Three {@link CounterNode}s that are started as {@code docs/guide/fast-start.md} recommends, with the JVM options for
 * servers and a trained AOT cache. They are called through a {@code NetClient}.
 *
 * @param jars the class path of the servers
 * @param cache the path of the AOT cache
 */
record PreparedCounter(String jars, String cache) implements Contender {
    private static final Path SERVER_OPTIONS = Path.of("maelstrom-bin", "server.options");
    private static final String REQUEST = "{\"type\":\"add\",\"command\":\"$TEXT\"}";

    /** Builds the cache in a folder with a training run. */
    static PreparedCounter train(Path folder) throws IOException, InterruptedException {
        System.err.println("training the AOT cache of the contender prepared");
        var cache = folder.resolve("counter.aot");
        var counter = new PreparedCounter(packClassPath(folder), cache.toString());
        var requests = Files.write(folder.resolve("requests.jsonl"), List.of(REQUEST));
        var log = folder.resolve("training.log");
        int status = counter.java(
                        List.of("-XX:AOTCacheOutput=" + cache, "-D" + NetworkHost.TRAINING_PROPERTY + "=" + requests),
                        List.of())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        if (status != 0 || !Files.exists(cache)) {
            throw new IOException("the training run, which needs JDK 25 or later, failed:\n" + Files.readString(log));
        }
        return counter;
    }

    /** Returns this JVM's class path with its folders packed as jars, since only classes from jars are cached. */
    private static String packClassPath(Path folder) throws IOException {
        var tool = ToolProvider.findFirst("jar").orElseThrow();
        List<String> jars = new ArrayList<>();
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            var jar = entry;
            if (Files.isDirectory(Path.of(entry))) {
                jar = folder.resolve(jars.size() + ".jar").toString();
                if (tool.run(System.out, System.err, "--create", "--file", jar, "-C", entry, ".") != 0) {
                    throw new IOException("cannot pack " + entry + " as " + jar);
                }
            }
            jars.add(jar);
        }
        return String.join(File.pathSeparator, jars);
    }

    @Override
    public String name() {
        return "prepared";
    }

    @Override
    public ProcessBuilder server(int index, Layout layout) {
        // With AOTMode=on, a JVM that cannot use the cache fails, and so is not measured without it.
        var options = new ArrayList<>(List.of("-XX:AOTCache=" + cache, "-XX:AOTMode=on"));
        options.addAll(layout.jvmOptions());
        return java(options, layout.nodeFlags(index));
    }

    private ProcessBuilder java(List<String> options, List<String> arguments) {
        var java = Path.of(System.getProperty("java.home"), "bin", "java");
        var words = new ArrayList<>(List.of(java.toString(), "@" + SERVER_OPTIONS));
        words.addAll(options);
        words.addAll(List.of("-cp", jars, CounterNode.class.getName()));
        words.addAll(arguments);
        return new ProcessBuilder(words);
    }

    @Override
    public Client connect(Servers servers) throws IOException, InterruptedException {
        return new GyreCounter(/* isRaw= */ false).connect(servers);
    }
}
