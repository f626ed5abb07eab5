package dev.gyre.bench.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The CPU time that Linux counts as busy, but charges to no program. It is 0 where it cannot be read. */
final class UnchargedTime {
    /** The parent of all kernel threads. In a container, this id belongs to an ordinary process. */
    private static final long KERNEL_PARENT = 2;

    private static final Path STAT = Path.of("/proc/stat");
    private static final int STEAL_COLUMN = 8;
    private static final long NANOS_PER_TICK = 10_000_000;

    private UnchargedTime() {}

    /** Returns the time of the present kernel threads, which complete the servers' writes and deferred network work. */
    static long kernelThreadNanos() throws IOException {
        var name = Path.of("/proc", Long.toString(KERNEL_PARENT), "comm");
        if (!Files.isReadable(name) || !Files.readString(name).strip().equals("kthreadd")) {
            return 0;
        }
        return ProcessHandle.of(KERNEL_PARENT).stream()
                .flatMap(ProcessHandle::children)
                .flatMap(thread -> thread.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    /** Returns the time for which the host of this virtual machine has kept its processors waiting. */
    static long stolenNanos() throws IOException {
        return Files.isReadable(STAT)
                ? NANOS_PER_TICK
                        * Long.parseLong(Files.readAllLines(STAT).getFirst().split(" +", -1)[STEAL_COLUMN])
                : 0;
    }
}
