package dev.gyre.bench.bugs;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The cores to which sweeps are pinned. */
final class Cores {
    private Cores() {}

    /** Returns, for each core that this process may use, the prefix that runs a command on it, if there is a way. */
    static List<List<String>> pinningPrefixes() throws IOException {
        var status = Path.of("/proc/self/status");
        boolean hasTaskset = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "taskset")));
        if (!hasTaskset || !Files.isReadable(status)) {
            return Collections.nCopies(Runtime.getRuntime().availableProcessors(), List.of());
        }
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("Cpus_allowed_list:"))
                .flatMap(line -> Stream.of(line.replaceFirst("\\D*", "").split(",", -1)))
                .flatMapToInt(Cores::parseRange)
                .mapToObj(core -> List.of("taskset", "-c", Integer.toString(core)))
                .toList();
    }

    private static IntStream parseRange(String range) {
        var ends = range.split("-", -1);
        return IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]));
    }
}
