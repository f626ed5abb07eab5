package dev.gyre.bench.raft.driver;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.Scratch;
import dev.gyre.bench.raft.Group;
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
            runs.add(new ChildJvm.Run(
                    command(jobs.get(i), Placement.together(), LoadTurns.ALONE), outcomes.get(i)::add));
        }
        var codes = ChildJvm.inTurn(runs, round, jobs.getFirst().patience());
        for (int i = 0; i < jobs.size(); i++) {
            end(jobs.get(i), outcomes.get(i), codes.get(i));
        }
        return outcomes;
    }

    /** Runs each job in a JVM for each replica; their loads take turns. */
    List<RaftOutcome> runApart(List<RaftJob> jobs) throws IOException, InterruptedException {
        var outcomes = jobs.stream().map(job -> new RaftOutcome()).toList();
        var shared = Files.createDirectories(Path.of(jobs.getFirst().dir())).toString();
        var patience = jobs.getFirst().patience().multipliedBy(jobs.size());
        List<Callable<Integer>> replicas = new ArrayList<>();
        for (int i = 0; i < jobs.size(); i++) {
            var turns = new LoadTurns(shared, i, jobs.size());
            var outcome = outcomes.get(i);
            var placement = Placement.together();
            for (int replica : placement.here()) {
                var command = command(jobs.get(i), placement.only(replica), turns);
                replicas.add(() -> ChildJvm.run(command, patience, outcome::add));
            }
        }
        new LoadTurns(shared, 0, jobs.size()).giveTo(0);
        var codes = new int[jobs.size()];
        try (var threads = Executors.newCachedThreadPool()) {
            var ended = threads.invokeAll(replicas);
            for (int i = 0; i < ended.size(); i++) {
                codes[i / Group.REPLICAS] =
                        Math.max(codes[i / Group.REPLICAS], ended.get(i).get());
            }
        } catch (ExecutionException e) {
            throw new IOException("a replica of " + jobs.getFirst().contender() + " could not be run", e.getCause());
        }
        for (int i = 0; i < jobs.size(); i++) {
            end(jobs.get(i), outcomes.get(i), codes[i]);
        }
        return outcomes;
    }

    private ProcessBuilder command(RaftJob job, Placement placement, LoadTurns turns) throws IOException {
        Files.createDirectories(Path.of(job.dir()));
        var command = ChildJvm.command(
                job.contender(), options, RaftProcess.class, new RaftProcess.Task(job, placement, turns));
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
