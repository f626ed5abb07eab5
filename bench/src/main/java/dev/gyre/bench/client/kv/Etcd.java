package dev.gyre.bench.client.kv;

import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Contender;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Row;
import dev.gyre.bench.client.Servers;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Three etcd servers with default flags, apart from their names, folders and addresses.
 *
 * @param executable the path of {@code etcd}, or its name on the PATH
 */
record Etcd(String name, String executable, int keys) implements Contender {
    /** The libraries of jetcd, whose Netty and Protobuf conflict with those of Gyre and of SOFAJRaft. */
    private static final Path LIBRARIES = Path.of("bench", "target", "lib-etcd", "*");

    /** Returns the first line of {@code etcd --version}. */
    String version() throws IOException {
        var process = new ProcessBuilder(executable, "--version").start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return output.lines().findFirst().orElseThrow(() -> new IOException(executable + " prints no version"));
    }

    @Override
    public String classPath(String benchClassPath) {
        var others = Stream.of(benchClassPath.split(File.pathSeparator)).filter(entry -> !entry.contains("netty-"));
        return Stream.concat(Stream.of(LIBRARIES.toString()), others).collect(Collectors.joining(File.pathSeparator));
    }

    @Override
    public boolean supports(Row row) {
        return KvBench.supports(row, keys);
    }

    @Override
    public ProcessBuilder server(int index, Layout layout) {
        return new ProcessBuilder(
                executable,
                "--name=" + Layout.id(index),
                "--data-dir=" + layout.folder().resolve(Layout.id(index)),
                "--listen-client-urls=" + clientUrl(index, layout),
                "--advertise-client-urls=" + clientUrl(index, layout),
                "--listen-peer-urls=" + peerUrl(index, layout),
                "--initial-advertise-peer-urls=" + peerUrl(index, layout),
                "--initial-cluster=" + Layout.join(",", each -> Layout.id(each) + "=" + peerUrl(each, layout)));
    }

    static String clientUrl(int server, Layout layout) {
        return "http://" + layout.address(server);
    }

    private static String peerUrl(int server, Layout layout) {
        return "http://" + layout.address(server, 1);
    }

    @Override
    public Client connect(Servers servers) throws IOException, InterruptedException {
        servers.awaitListening();
        return new EtcdConnection(servers.layout(), keys);
    }
}
