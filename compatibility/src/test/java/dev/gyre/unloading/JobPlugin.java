package dev.gyre.unloading;

import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import dev.gyre.stream.io.TextFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/** A plug-in that runs a durable job with types of its own and of the JDK. It calls its probe while the job is open. */
public final class JobPlugin implements BiConsumer<Path, Runnable> {
    private static final int ORDERS = 1000;

    record Customer(String region, long number) {}

    record Order(Customer customer, List<String> items, long millis) {}

    record Total(long items) {}

    @Override
    public void accept(Path folder, Runnable probe) {
        var counted = new AtomicLong();
        var job = Job.named("orders", 16, flow -> {
            var orders = flow.types(Customer.class, Order.class, Total.class)
                    .source("numbers", Sources.range(0, ORDERS))
                    .map(number -> new Order(new Customer("north", number % 7), List.of("item " + number), number))
                    .assignMillis(Order::millis)
                    .inOrder()
                    .keyBy("customer", Order::customer);
            orders.mapAsync("lookup", 10, Duration.ofMinutes(1), CompletableFuture::completedFuture)
                    .fold(
                            "total",
                            new Total(0),
                            (total, order) ->
                                    new Total(total.items() + order.items().size()))
                    .sink("totals", TextFiles.transactional(folder.resolve("totals")));
            orders.window(Windows.tumbling(Duration.ofMillis(100)))
                    .count("count")
                    .sink("counts", Sinks.forEach(count -> counted.addAndGet(count.value())));
        });
        try (var running = LocalJob.start(job, JobSettings.workers(2).withDataDir(folder.resolve("data")))) {
            probe.run();
            running.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        if (counted.get() != ORDERS) {
            throw new IllegalStateException("the job has counted " + counted + " orders instead of " + ORDERS);
        }
    }
}
