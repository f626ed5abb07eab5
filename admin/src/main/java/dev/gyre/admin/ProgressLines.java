package dev.gyre.admin;

import dev.gyre.core.Outcome;
import java.io.PrintStream;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Prints a line every few seconds while a command is at work. A command that ends quickly prints nothing. */
final class ProgressLines implements AdminClient.Progress, AllGroups.Listener, AutoCloseable {
    private static final long PERIOD_SECONDS = 3;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());
    private volatile String detail = "";
    private int finished;
    private int failed;

    ProgressLines(PrintStream err, String activity) {
        long startNanos = System.nanoTime();
        var unused = timer.scheduleAtFixedRate(
                () -> err.println(activity + detail + " ("
                        + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s)"),
                PERIOD_SECONDS,
                PERIOD_SECONDS,
                TimeUnit.SECONDS);
    }

    @Override
    public void transferred(long bytes, long totalBytes) {
        detail = ": " + StatusReport.size(bytes) + " of " + StatusReport.size(totalBytes);
    }

    @Override
    public void finished(String group, Outcome<Boolean> outcome, int total) {
        finished++;
        failed += outcome instanceof Outcome.Ok ? 0 : 1;
        detail = ": " + finished + " of " + total + " groups" + (failed == 0 ? "" : ", of which " + failed + " failed");
    }

    @Override
    public void close() {
        timer.close();
    }
}
