package dev.gyre.bench.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One version of the command {@code maelstrom}, started as a user would start it but confined to one core.
 *
 * @param name the heading of this version in the table
 */
record Workbench(String name, Path executable) {
    /** The interval at which the CPU time is sampled, because it cannot be read once the process has exited. */
    private static final long SAMPLE_MILLIS = 50;

    /** A process that takes this many times its limit in real time is considered stuck. */
    private static final int STUCK_FACTOR = 30;

    /** A verdict, and the CPU time from the start of the JVM until the sweep ended. */
    record Result(Verdict verdict, Duration cpu) {}

    /**
     * Simulates a subject until a seed fails or the limit is reached. For a bug, the limit is on CPU time. A control
     * gets it as its budget of real time and ends by itself, so that the checks of the whole sweep run too.
     *
     * @param pinning the prefix of the command
     * @param flags further flags for {@code simulate}
     * @param folder the working directory, which is created and receives the output and the store
     */
    Result simulate(Subject subject, List<String> pinning, List<String> flags, Duration limit, Path folder)
            throws IOException, InterruptedException {
        boolean isControl = subject.bug().isEmpty();
        var wallLimit = limit.multipliedBy(STUCK_FACTOR);
        var command = new ArrayList<>(pinning);
        command.addAll(List.of(executable.toAbsolutePath().toString(), "simulate", "--nemesis=all", "--no-shrink"));
        command.addAll(List.of(
                "-w",
                subject.family().workload(),
                subject.isApplication() ? "--application" : "--service",
                subject.program().getName()));
        command.add("--budget=" + (isControl ? limit : wallLimit.multipliedBy(2)).toSeconds());
        command.addAll(flags);
        if (!isControl) {
            command.add("--");
            command.addAll(subject.arguments());
        }
        var builder = new ProcessBuilder(command)
                .directory(Files.createDirectories(folder).toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile());
        builder.environment()
                .merge("GYRE_JAVA_OPTIONS", "-XX:ActiveProcessorCount=1", (given, ours) -> given + " " + ours);
        var process = builder.start();
        try {
            return watch(process, folder, isControl ? wallLimit : limit, wallLimit);
        } finally {
            var children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            process.waitFor();
        }
    }

    /** Waits for the verdict. A sweep creates the folder of a run when a seed has failed, which stops the clock. */
    private static Result watch(Process process, Path folder, Duration cpuLimit, Duration wallLimit)
            throws IOException, InterruptedException {
        var run = folder.resolve("store/latest");
        var cpu = Duration.ZERO;
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < wallLimit.toNanos()) {
            boolean hasExited = process.waitFor(SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
            if (!Files.exists(run)) {
                cpu = process.info().totalCpuDuration().orElse(cpu);
            }
            if (cpu.compareTo(cpuLimit) > 0) {
                return new Result(Verdict.PASSED, cpu);
            }
            var failure = Verdict.ofStoredRun(run);
            if (failure.isPresent()) {
                return new Result(failure.get(), cpu);
            }
            if (hasExited) {
                return new Result(Verdict.ofExit(process.exitValue(), Files.readString(folder.resolve("output"))), cpu);
            }
        }
        return new Result(new Verdict(Verdict.Kind.ERROR, "no verdict after " + wallLimit.toSeconds() + " s"), cpu);
    }
}
