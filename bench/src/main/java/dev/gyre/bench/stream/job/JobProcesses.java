package dev.gyre.bench.stream.job;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The processes of one run of a job, with the time and the CPU time that they have taken. Closing kills them. */
final class JobProcesses implements AutoCloseable {
    /** The CPU time of a process cannot be read once it has ended, so up to this much of it is not counted. */
    private static final Duration POLL = Duration.ofMillis(100);

    private static final Duration PROGRESS = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofMinutes(30);

    private final long startNanos = System.nanoTime();
    private final List<Process> processes = new ArrayList<>();
    private final Map<Long, Duration> cpuByPid = new HashMap<>();

    void start(ProcessBuilder command) throws IOException {
        processes.add(command.redirectOutput(ProcessBuilder.Redirect.INHERIT).start());
    }

    /**
     * Waits until the first process has ended or {@code isComplete} holds, and prints the progress meanwhile.
     *
     * @throws IOException if a process fails, or the job takes too long
     */
    void await(BooleanSupplier isComplete) throws IOException, InterruptedException {
        var nextProgress = PROGRESS;
        boolean isDone = false;
        while (!isDone) {
            isDone = processes.getFirst().waitFor(POLL.toMillis(), TimeUnit.MILLISECONDS) || isComplete.getAsBoolean();
            for (var process : processes) {
                process.info().totalCpuDuration().ifPresent(cpu -> cpuByPid.put(process.pid(), cpu));
                if (!process.isAlive() && process.exitValue() != 0) {
                    throw new IOException("a process of the job has ended with status " + process.exitValue());
                }
            }
            if (elapsed().compareTo(PATIENCE) > 0) {
                throw new IOException("the job is not complete after " + PATIENCE.toMinutes() + " minutes");
            }
            if (elapsed().compareTo(nextProgress) > 0) {
                System.out.printf("  running for %d s, %d s of CPU%n", nextProgress.toSeconds(), cpu().toSeconds());
                nextProgress = nextProgress.plus(PROGRESS);
            }
        }
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    Duration cpu() {
        return cpuByPid.values().stream().reduce(Duration.ZERO, Duration::plus);
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }
}
