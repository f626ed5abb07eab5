package dev.gyre.bench.client;

import java.util.List;

/** The placeholder in additional JVM options, with which each process can write a file of its own, such as a profile. */
final class JvmOptions {
    /** Stands for the name of a process, such as {@code replica-n0} or {@code replica-client}. */
    static final String PROCESS = "{process}";

    private JvmOptions() {}

    /** Returns the options with the name of one of a contender's processes in place of {@link #PROCESS}. */
    static List<String> forProcess(List<String> options, Contender contender, String id) {
        return options.stream()
                .map(option -> option.replace(PROCESS, contender.name() + "-" + id))
                .toList();
    }
}
