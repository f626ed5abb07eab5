package dev.gyre.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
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

    /** Returns all IP addresses of a host, of which there is at least one. The future fails if the name is unknown. */
    CompletableFuture<List<InetAddress>> lookUp(String host) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return List.of(InetAddress.getAllByName(host));
                    } catch (UnknownHostException e) {
                        throw new CompletionException(e);
                    }
                },
                threads);
    }

    /** Returns the name of this machine. The first call may wait for a name server. */
    static String localName() {
        return LocalHost.NAME;
    }

    private static final class LocalHost {
        static final String NAME = find();

        private static String find() {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException e) {
                return "localhost"; // no other machine would resolve the name either
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
