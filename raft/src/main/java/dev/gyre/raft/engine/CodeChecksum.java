package dev.gyre.raft.engine;

import dev.gyre.core.library.ProgramJars;
import dev.gyre.core.types.ClassCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Identifies the code of a state machine: the jars of the process, and the jar or the class files from which the machine comes. */
final class CodeChecksum {
    private static final long OF_JARS = sum(ProgramJars.ofThisProcess());

    private static final ClassCache<Long> CHECKSUMS = new ClassCache<>() {
        @Override
        protected Long computeValue(Class<?> machine) {
            try {
                return Checksum.mix(OF_JARS, sum(filesOf(machine)));
            } catch (IOException | URISyntaxException e) {
                throw new IllegalStateException("the code of " + machine.getName() + " cannot be read: " + e, e);
            }
        }
    };

    private CodeChecksum() {}

    /** Returns the checksum, which depends neither on the locations of the files nor on their order. */
    static long of(Class<?> machine) {
        return CHECKSUMS.get(machine);
    }

    private static List<Path> filesOf(Class<?> machine) throws IOException, URISyntaxException {
        var source = machine.getProtectionDomain().getCodeSource();
        var location = source == null ? null : source.getLocation();
        if (location == null || !location.getProtocol().equals("file")) {
            return List.of(); // such as a jar within a jar of the process
        }
        var root = Path.of(location.toURI());
        if (!Files.isDirectory(root)) {
            return List.of(root);
        }
        // The folder may be the working directory, so only that of the topmost package is searched.
        var topmost = machine.getPackageName().split("\\.", 2)[0];
        try (var files = Files.walk(root.resolve(topmost), topmost.isEmpty() ? 1 : Integer.MAX_VALUE)) {
            return files.filter(file -> file.toString().endsWith(".class")).toList();
        }
    }

    private static long sum(List<Path> files) {
        long sum = 0;
        try {
            for (var file : files) {
                sum += Checksum.mix(ProgramJars.crcOf(file), Files.size(file));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the code of the program cannot be read", e);
        }
        return sum;
    }
}
