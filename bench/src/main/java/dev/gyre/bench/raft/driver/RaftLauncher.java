package dev.gyre.bench.raft.driver;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.Scratch;
import dev.gyre.bench.raft.Placement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * Starts the JVMs of jobs, and collects what they find.
 *
 * @param options of each JVM
 * @param countsForces whether strace counts their syncs
 * @param log takes their stderr
 */
record RaftLauncher(List<String> options, boolean countsForces, Path log) {
    /** Runs each job in one JVM; they take turns. */
    List<RaftOutcome> runInTurn(List<RaftJob> jobs, int round) throws IOException, InterruptedException {
        var outcomes = jobs.stream().map(job -> new RaftOutcome()).toList();
        List<ChildJvm.Run> runs = new ArrayList<>();
        for (int i = 0; i < jobs.size(); i++) {
            runs.add(new ChildJvm.Run(command(jobs.get(i), Placement.together()), outcomes.get(i)::add));
        }
        var codes = ChildJvm.inTurn(runs, round, jobs.getFirst().patience());
        for (int i = 0; i < jobs.size(); i++) {
            end(jobs.get(i), outcomes.get(i), codes.get(i));
        }
        return outcomes;
    }

    /** Runs a job in a JVM for each replica. */
    RaftOutcome runApart(RaftJob job) throws IOException, InterruptedException {
        var outcome = new RaftOutcome();
        var placement = Placement.together();
        var replicas = placement.here().stream()
                .<Callable<Integer>>map(replica ->
                        () -> ChildJvm.run(command(job, placement.only(replica)), job.patience(), outcome::add))
                .toList();
        int code = 0;
        try (var threads = Executors.newCachedThreadPool()) {
            for (var ended : threads.invokeAll(replicas)) {
                code = Math.max(code, ended.get());
            }
        } catch (ExecutionException e) {
            throw new IOException("a replica of " + job.contender() + " could not be run", e.getCause());
        }
        end(job, outcome, code);
        return outcome;
    }

    private ProcessBuilder command(RaftJob job, Placement placement) throws IOException {
        Files.createDirectories(Path.of(job.dir()));
        var command =
                ChildJvm.command(job.contender(), options, RaftProcess.class, new RaftProcess.Task(job, placement));
        if (countsForces) {
            command.addAll(
                    0,
                    List.of(
                            "strace",
                            "-f",
                            "-c",
                            "-e",
                            "trace=fsync,fdatasync,msync",
                            "-o",
                            summary(job).toString()));
        }
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }

    private void end(RaftJob job, RaftOutcome outcome, int code) throws IOException {
        if (code != 0) {
            outcome.fail("ended with status " + code + "; see " + log);
        }
        if (countsForces) {
            outcome.countForces(forces(summary(job)));
        }
        Scratch.delete(Path.of(job.dir()));
    }

    private static Path summary(RaftJob job) {
        return Path.of(job.dir(), "forces");
    }

    /** Calls and names, from the summary of strace. */
    private static String forces(Path summary) throws IOException {
        if (!Files.exists(summary)) {
            return "strace left no counts";
        }
        return Files.readAllLines(summary).stream()
                .map(line -> line.strip().split(" +", -1))
                .filter(words -> words.length >= 5 && words[words.length - 1].contains("sync"))
                .map(words -> words[3] + " " + words[words.length - 1])
                .collect(Collectors.joining(", "));
    }
}
