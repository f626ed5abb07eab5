package dev.gyre.net.training;

import dev.gyre.core.NodeProblem;
import dev.gyre.core.library.ProgramJars;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The check that the JVM's AOT cache belongs to the jars of this process. JDK 25 does not notice that a jar has changed,
 * and runs the old classes from the cache.
 *
 * <p>A process that builds a cache lists the checksums of its jars in a file beside it, and a process that uses the
 * cache refuses to start a node if one differs, or if the list is missing. The times of the files prove nothing, because
 * copying changes them.
 */
public final class AotCache {
    private static boolean isChecked;

    private final Path cache;
    private final Path list;
    private final List<Path> jars;

    AotCache(Path cache, List<Path> jars) {
        this.cache = cache;
        this.list = Path.of(cache + ".jars");
        this.jars = jars;
    }

    /**
     * Records or checks the jars, if this JVM builds or uses a cache. After it has succeeded once, it does nothing.
     *
     * @throws IllegalStateException if the cache was trained with other jars, or their list cannot be written or read
     */
    public static synchronized void checkThisProcess() {
        if (isChecked) {
            return;
        }
        var built = namedBy("-XX:AOTCacheOutput=");
        // A JVM that has rejected its cache shares no classes at all.
        boolean isSharing = System.getProperty("java.vm.info", "").contains("sharing");
        var used = namedBy("-XX:AOTCache=");
        try {
            if (built.isPresent()) {
                built.get().recordJars();
            } else if (used.isPresent() && isSharing) {
                used.get().check();
            }
        } catch (IOException e) {
            throw new IllegalStateException("the jars of the AOT cache cannot be listed: " + e, e);
        }
        isChecked = true;
    }

    private static Optional<AotCache> namedBy(String option) {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith(option))
                .reduce((earlier, later) -> later)
                .map(argument ->
                        new AotCache(Path.of(argument.substring(option.length())), ProgramJars.ofThisProcess()));
    }

    void recordJars() throws IOException {
        // The JVM replaces the cache only when it exits. If it is killed, the new list must not vouch for the old
        // cache.
        if (Files.isRegularFile(cache)) {
            Files.delete(cache);
        }
        var lines = new ArrayList<String>();
        for (var jar : jars) {
            lines.add(checksum(jar) + " " + jar.getFileName());
        }
        Files.write(list, lines);
    }

    /** Throws if a jar has changed since the training, or if that cannot be checked. */
    void check() throws IOException {
        if (!Files.exists(cache)) {
            return; // the JVM runs without it
        }
        if (!Files.exists(list)) {
            throw stale("lacks the file " + list + ", which its training writes and which must be copied with it");
        }
        // Further jars are harmless: the JVM accepts them only at the end of the class path.
        var checksums = new TreeSet<String>();
        for (var jar : jars) {
            checksums.add(checksum(jar));
        }
        for (var line : Files.readAllLines(list)) {
            int space = line.indexOf(' ');
            if (space < 0 || !checksums.contains(line.substring(0, space))) {
                throw stale("was trained with another " + line.substring(space + 1) + ", according to " + list);
            }
        }
    }

    private IllegalStateException stale(String reason) {
        var problem = NodeProblem.AOT_CACHE_STALE.problem("the AOT cache " + cache + " " + reason
                + ", so the JVM may run outdated classes. Train it again, or start without -XX:AOTCache");
        return new IllegalStateException(problem.toString());
    }

    private static String checksum(Path jar) throws IOException {
        return Long.toHexString(ProgramJars.crcOf(jar)) + "-" + Files.size(jar);
    }
}
