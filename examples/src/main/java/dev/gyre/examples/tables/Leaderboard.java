package dev.gyre.examples.tables;

import dev.gyre.examples.Operands;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import java.util.stream.LongStream;

/** Prints the three players with the most points whenever they change. Run {@code maelstrom-bin/leaderboard}. */
public final class Leaderboard {
    /** Points that a player has won or, if they are negative, lost. */
    record Score(long millis, String player, long points) {}

    record Standing(String player, long points) {}

    private Leaderboard() {}

    static Job job(Source<Score> scores, Sink<Object> boards) {
        Aggregate<Score, Long, Long> sum =
                Aggregate.of(() -> 0L, (total, score) -> total + score.points(), Long::sum, total -> total);
        return Job.named("leaderboard", flow -> {
            flow.types(Score.class, Standing.class);
            flow.source("scores", scores)
                    .assignMillis(Score::millis)
                    .inOrder()
                    .keyBy("player", Score::player)
                    .aggregate("points", sum)
                    .mapWithKey(Standing::new)
                    .groupBy("board", standing -> "all")
                    .top("leaders", 3, Standing::points)
                    .map(leaders -> leaders.stream()
                            .map(one -> one.player() + " " + one.points())
                            .toList())
                    .changes()
                    .map(change -> String.join(", ", change.row()))
                    .sink("boards", boards);
        });
    }

    /** Runs the job on sample data. It prints the same lines in every run, on any number of workers. */
    public static void main(String[] args) throws InterruptedException {
        Operands.orExit(args, 0, 0, "usage: leaderboard");
        var scores = LongStream.range(0, 20).mapToObj(i -> new Score(1_000 * i, "player-" + i % 5, i * i % 13 - 4));
        var job = job(Sources.of(scores.toList(), 2), Sinks.stdout());
        try (var running = LocalJob.start(job, JobSettings.workers(2))) {
            running.awaitComplete();
        }
    }
}
