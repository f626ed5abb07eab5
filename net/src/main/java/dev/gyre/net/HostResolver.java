package dev.gyre.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Looks up names of hosts, on threads that may wait for it. Nothing is kept here; the JVM keeps what it has found for 30 s unless its security property
 * {@code networkaddress.cache.ttl} has another value. For any thread.
 */
final class HostResolver implements AutoCloseable {
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("gyre-names").daemon().factory());

    /**
     * Looks a name up.
     *
     * @param attempt of several addresses each attempt gets the next
     */
    CompletableFuture<InetAddress> lookUp(String host, int attempt) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        var all = InetAddress.getAllByName(host);
                        return all[Math.floorMod(attempt, all.length)];
                    } catch (UnknownHostException e) {
                        throw new CompletionException(e);
                    }
                },
                threads);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
