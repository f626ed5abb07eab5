package dev.gyre.operator.story;

import static dev.gyre.operator.story.Programs.LOOPBACK;

import dev.gyre.operator.security.Tokens;
import dev.gyre.testsupport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A real S3 server with one bucket. */
final class Bucket {
    static final String URL = "s3://story";
    static final String ACCESS_KEY = "story";

    private final Programs programs;
    private final Path folder;
    private final String address;
    private final String consoleAddress;
    private final String secretKey = Tokens.generate().substring(0, 32);
    private Process server;

    Bucket(Programs programs, Path folder) throws IOException {
        this.programs = programs;
        this.folder = folder;
        address = LOOPBACK + ":" + FreePorts.next();
        consoleAddress = LOOPBACK + ":" + FreePorts.next();
        Files.createDirectories(objects(URL));
        server = launch();
    }

    private Process launch() throws IOException {
        return programs.start(
                "minio",
                Map.of(
                        "MINIO_ROOT_USER", ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD", secretKey,
                        "MINIO_UPDATE", "off",
                        "MINIO_BROWSER", "off",
                        "MINIO_CALLHOME_ENABLE", "off"),
                List.of(
                        "minio",
                        "server",
                        "--address",
                        address,
                        "--console-address",
                        consoleAddress,
                        folder.toString()));
    }

    String secretKey() {
        return secretKey;
    }

    String location(String prefix) {
        return URL + "/" + prefix + "?endpoint=http://" + address + "&region=us-east-1";
    }

    /** Returns the folder in which the server keeps the objects below a URL. */
    Path objects(String url) {
        return folder.resolve(url.substring("s3://".length()));
    }

    void kill() {
        Programs.kill(server);
    }

    void restart() throws IOException {
        server = launch();
    }
}
