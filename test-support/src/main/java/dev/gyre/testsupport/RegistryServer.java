package dev.gyre.testsupport;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** An Apicurio Registry on the loopback address, which keeps its schemas in memory. */
public final class RegistryServer implements AutoCloseable {
    private final int port = FreePorts.next();
    private final ChildProcess process;

    /** Begins to start a server, which takes several seconds. */
    public RegistryServer(Path folder) throws IOException {
        process = new ChildProcess(
                folder.resolve("registry.log"),
                Map.of("QUARKUS_HTTP_HOST", "127.0.0.1", "QUARKUS_HTTP_PORT", String.valueOf(port)),
                List.of(Program.APICURIO.path().toString()));
    }

    /** Waits until the server answers, and returns the URL of Confluent's API. */
    public String awaitUrl() throws Exception {
        var url = "http://127.0.0.1:" + port + "/apis/ccompat/v6";
        process.awaitAnswer(url + "/subjects");
        return url;
    }

    @Override
    public void close() {
        process.close();
    }
}
