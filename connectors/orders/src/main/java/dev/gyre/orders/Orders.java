package dev.gyre.orders;

import dev.gyre.core.host.Flags;
import dev.gyre.jdbc.testing.PostgresServer;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobException;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.http.JobServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the example: a broker, a database, a shop and the job, until Ctrl-C is pressed. */
public final class Orders {
    private static final int PARTITIONS = 3;
    private static final Duration SNAPSHOT_EVERY = Duration.ofSeconds(1);
    private static final Duration LOOK = Duration.ofMillis(250);

    private Orders() {}

    /**
     * The command line.
     *
     * @param jdbc the URL of an existing PostgreSQL, or empty to start one
     * @param rate the number of orders per second
     * @param http the port of the job's page, or 0 for any free port
     */
    private record Options(Optional<String> jdbc, int rate, int http, boolean isOnFlink) {
        static Options of(String[] args) {
            return Flags.ofCommand(
                    flags -> new Options(
                            flags.text("--jdbc"),
                            flags.integer("--rate", 200, 1, 999_999),
                            flags.integer("--http", 8080, 0, 65_535),
                            isFlink(flags.text("--on").orElse("gyre"))),
                    args);
        }

        private static boolean isFlink(String engine) {
            if (!engine.equals("gyre") && !engine.equals("flink")) {
                throw new IllegalArgumentException("--on is gyre or flink, not \"" + engine + "\"");
            }
            return engine.equals("flink");
        }
    }

    /** Runs until the process is terminated. */
    public static void main(String[] args) {
        Options options;
        try {
            options = Options.of(args);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage()
                    + "\nusage: connectors/orders/run [--jdbc URL] [--rate ORDERS] [--http PORT] [--on flink]");
            System.exit(2);
            return;
        }
        var main = Thread.currentThread();
        var isOver = new AtomicBoolean();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(main, isOver)));
        try {
            if (options.jdbc.isPresent()) {
                run(options.jdbc.get(), options);
            } else {
                System.out.println("starting PostgreSQL and Kafka …");
                try (var server = PostgresServer.start()) {
                    run(server.url(), options);
                }
            }
        } catch (IOException | SQLException | JobException e) {
            System.err.println(e.getMessage());
            isOver.set(true);
            System.exit(1);
        } catch (InterruptedException e) {
            System.out.println("stopped");
        }
    }

    /** Lets the main thread close its resources, unless that thread is the one that is exiting. */
    private static void stop(Thread main, AtomicBoolean isOver) {
        if (isOver.get()) {
            return;
        }
        main.interrupt();
        try {
            main.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void run(String jdbc, Options options) throws IOException, SQLException, InterruptedException {
        var database = RevenueJob.database(jdbc);
        try (var connection = database.getConnection();
                var statement = connection.createStatement();
                var broker = new Broker()) {
            statement.execute(RevenueJob.TABLES);
            broker.create(RevenueJob.TOPIC, PARTITIONS);
            System.out.println("the tables: psql '" + jdbc.replaceFirst("^jdbc:", "") + "'");
            try (var shop = new OrderProducer(broker.servers(), options.rate)) {
                shop.start();
                if (options.isOnFlink) {
                    runOnFlink(broker.servers(), jdbc, connection);
                } else {
                    runHere(RevenueJob.job(broker.servers(), database), options.http, connection);
                }
            }
        }
    }

    private static void runHere(Job job, int port, Connection tables)
            throws IOException, SQLException, InterruptedException {
        try (var running = LocalJob.start(
                        job, JobSettings.workers(2).withMaxWorkers(4).withSnapshotInterval(SNAPSHOT_EVERY));
                var page = JobServer.start(running, port)) {
            System.out.println(
                    "the job:    " + page.uri() + "/ in a browser, or maelstrom-bin/job status --at " + page.uri());
            var board = new RevenueTablePrinter(System.out);
            while (!running.await(LOOK)) {
                board.print(tables);
            }
        }
    }

    private static void runOnFlink(String brokers, String jdbc, Connection tables)
            throws IOException, SQLException, InterruptedException {
        try (var flink = new FlinkMiniClusterRunner(brokers, jdbc, SNAPSHOT_EVERY)) {
            System.out.println("the job:    " + flink.cluster().getRestAddress().join() + "/jobs/overview");
            var board = new RevenueTablePrinter(System.out);
            while (true) {
                Thread.sleep(LOOK);
                flink.requireRunning();
                board.print(tables);
            }
        }
    }
}
