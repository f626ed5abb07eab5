package dev.gyre.bench.client;

import java.io.IOException;
import java.io.Serializable;
import java.util.List;

/** A system under comparison: its servers and one way to call them. It is serialized to the client's JVM. */
public interface Contender extends Serializable {
    /** Returns the name of its column. Variants of one system share the part before a hyphen. */
    String name();

    /** Returns whether the contender has a figure for a row. */
    default boolean supports(Row row) {
        return true;
    }

    /** Returns the class path of the client's JVM, given that of the benchmarks. */
    default String classPath(String benchClassPath) {
        return benchClassPath;
    }

    /** Returns the options without which the client's JVM does not work. */
    default List<String> clientJvmOptions() {
        return List.of();
    }

    /** Returns how many servers are processes. They have the lowest indexes, and the client embeds the others. */
    default int serverProcesses() {
        return Layout.SERVERS;
    }

    /** Returns the command that runs one server. */
    ProcessBuilder server(int index, Layout layout);

    /** Connects to servers that have just been started, as soon as they allow it. */
    Client connect(Servers servers) throws IOException, InterruptedException;
}
