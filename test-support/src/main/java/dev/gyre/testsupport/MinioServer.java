package dev.gyre.testsupport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A MinIO server on the loopback address, with one bucket. */
public final class MinioServer implements AutoCloseable {
    public static final String BUCKET = "snapshots";
    public static final String KEY = "key-of-the-test";
    public static final String SECRET = "secret-of-the-test";

    private final int port = FreePorts.next();
    private final ChildProcess process;

    /** Starts a server that keeps its data in a folder. */
    public MinioServer(Path folder) throws IOException {
        var data = folder.resolve("data");
        Files.createDirectories(data.resolve(BUCKET)); // a server with one drive takes each folder for a bucket
        process = new ChildProcess(
                folder.resolve("minio.log"),
                Map.of(
                        "MINIO_ROOT_USER",
                        KEY,
                        "MINIO_ROOT_PASSWORD",
                        SECRET,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_CALLHOME_ENABLE",
                        "off"),
                List.of(
                        Program.MINIO.path().toString(),
                        "server",
                        "--quiet",
                        "--address=127.0.0.1:" + port,
                        "--certs-dir=" + folder.resolve("certs"),
                        data.toString()));
        awaitReady();
    }

    private void awaitReady() throws IOException {
        try {
            process.awaitAnswer(endpoint() + "/minio/health/cluster");
        } catch (Exception | AssertionError e) {
            close();
            throw new IOException("MinIO does not start", e);
        }
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** Returns the location of a prefix in the bucket. */
    public String url(String prefix) {
        return "s3://" + BUCKET + "/" + prefix + "?endpoint=" + endpoint() + "&region=us-east-1";
    }

    /** Kills the server. Its data stays. */
    public void kill() {
        process.kill();
    }

    public void restart() throws IOException {
        process.restart();
        awaitReady();
    }

    @Override
    public void close() {
        kill();
    }
}
