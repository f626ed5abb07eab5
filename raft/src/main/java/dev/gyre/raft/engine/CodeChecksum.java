package dev.gyre.raft.engine;

import dev.gyre.core.library.ProgramJars;
import dev.gyre.core.types.ClassCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Identifies the code of a state machine: the jars of the process, and the jar or the class files from which the machine comes. */
final class CodeChecksum {
    private static final long OF_JARS = sum(ProgramJars.ofThisProcess());

    private static final ClassCache<Long> CHECKSUMS = new ClassCache<>() {
        @Override
        protected Long computeValue(Class<?> machine) {
            return Checksum.mix(OF_JARS, sum(ProgramJars.ofClass(machine)));
        }
    };

    private CodeChecksum() {}

    /** Returns the checksum, which depends neither on the locations of the files nor on their order. */
    static long of(Class<?> machine) {
        return CHECKSUMS.get(machine);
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
