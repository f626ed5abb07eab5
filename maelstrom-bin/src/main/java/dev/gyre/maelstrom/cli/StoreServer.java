package dev.gyre.maelstrom.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Shows the runs of a store in a browser. It only reads, and only what is in the store. */
final class StoreServer implements AutoCloseable {
    /** What is below this path is in the store. */
    static final String FILES = "/files/";

    /** How long a client may take for a request, and for its reply: half a request must not hold anything for ever. */
    private static final int PATIENCE_SECONDS = 60;

    private final Path store;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private StoreServer(Path store, HttpServer server) {
        this.store = store;
        this.server = server;
    }

    /**
     * Starts a server.
     *
     * @param address with port 0, any port that is free
     */
    static StoreServer start(Path store, InetSocketAddress address) throws IOException {
        for (var limit : List.of("maxReqTime", "maxRspTime")) {
            System.setProperty("sun.net.httpserver." + limit, Integer.toString(PATIENCE_SECONDS));
        }
        var server = new StoreServer(store.toAbsolutePath(), HttpServer.create(address, 0));
        server.server.createContext("/", server::serve);
        server.server.setExecutor(server.threads);
        server.server.start();
        return server;
    }

    InetSocketAddress address() {
        return server.getAddress();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
                say(exchange, 405, "This server only shows files: use GET.");
            } else if (!isMeant(exchange)) {
                say(exchange, 403, "The name in the Host header is not this machine's; use localhost.");
            } else if (path.equals("/")) {
                send(exchange, 200, StorePage.HTML, StorePage.runs(store));
            } else {
                var file = path.startsWith(FILES) ? find(path.substring(FILES.length())) : Optional.<Path>empty();
                if (file.isEmpty()) {
                    say(exchange, 404, "There is no such file in the store.");
                } else if (!Files.isDirectory(file.get())) {
                    sendFile(exchange, file.get());
                } else if (path.endsWith("/")) {
                    send(exchange, 200, StorePage.HTML, StorePage.folder(file.get()));
                } else { // links in it are relative
                    exchange.getResponseHeaders()
                            .set("Location", exchange.getRequestURI().getRawPath() + "/");
                    say(exchange, 301, "It is a folder.");
                }
            }
        }
    }

    /** A page from elsewhere could give its own name the address of this machine, and read along. */
    private boolean isMeant(HttpExchange exchange) {
        String host = String.valueOf(exchange.getRequestHeaders().getFirst("Host"));
        return !address().getAddress().isLoopbackAddress()
                || host.matches("(localhost|[0-9.]+|\\[[0-9a-f:]+])(:[0-9]+)?");
    }

    /** A file of the store; nothing when there is none, or when the path leads out of the store. */
    private Optional<Path> find(String path) throws IOException {
        try {
            var file = store.resolve(path).normalize();
            return file.startsWith(store)
                            && Files.exists(file)
                            && file.toRealPath().startsWith(store.toRealPath())
                    ? Optional.of(file)
                    : Optional.empty();
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }

    private static void sendFile(HttpExchange exchange, Path file) throws IOException {
        prepare(exchange, StorePage.type(file));
        boolean isAsked = exchange.getRequestMethod().equals("GET");
        exchange.sendResponseHeaders(200, isAsked ? 0 : -1); // in chunks: the file of a run under way still grows
        if (isAsked) {
            Files.copy(file, exchange.getResponseBody());
        }
    }

    private static void say(HttpExchange exchange, int status, String text) throws IOException {
        send(exchange, status, StorePage.TEXT, text + "\n");
    }

    private static void send(HttpExchange exchange, int status, String type, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        prepare(exchange, type);
        boolean isHead = exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, isHead ? -1 : bytes.length);
        if (!isHead) {
            exchange.getResponseBody().write(bytes);
        }
    }

    private static void prepare(HttpExchange exchange, String type) {
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
