package dev.gyre.pipelines;

import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.control.Answer;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A process that runs the three pipelines. Its arguments are a folder, the brokers, and the URLs of the registry, the database and
 * the bucket. It obeys the lines {@code rescale} and {@code suspend} on its input, and confirms each on its output.
 */
final class Pipelines {
    private Pipelines() {}

    static LocalJob start(Job job, Path folder) throws InterruptedException {
        return LocalJob.start(job, JobSettings.workers(2).withMaxWorkers(3).withDataDir(folder));
    }

    public static void main(String[] arguments) throws Exception {
        var brokers = arguments[1];
        var registry = arguments[2];
        var database = new PGSimpleDataSource();
        database.setUrl(arguments[3]);
        var running = new ArrayList<LocalJob>();
        for (var job : List.of(
                AvroToPostgres.job(brokers, registry, database),
                PostgresToKafka.job(arguments[3], brokers, registry),
                KafkaToParquet.job(brokers, registry, arguments[4]))) {
            running.add(start(job, Path.of(arguments[0], job.name())));
        }
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (var line = input.readLine(); line != null; line = input.readLine()) {
            boolean isRescale = line.equals("rescale");
            var answers = running.stream()
                    .map(job -> isRescale ? job.rescale(1) : job.suspend())
                    .toList();
            if (!answers.stream().allMatch(answer -> answer.join() instanceof Answer.Done)) {
                System.out.println(line + " has failed: "
                        + answers.stream().map(CompletableFuture::join).toList());
                break;
            }
            System.out.println(line + " is done");
        }
        System.exit(1);
    }
}
