package dev.gyre.compatibility;

import static org.awaitility.Awaitility.await;

import dev.gyre.s3.S3Buckets;
import dev.gyre.stream.snapshot.SnapshotLocation;
import dev.gyre.testsupport.FreePorts;
import dev.gyre.testsupport.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * A bucket in a MinIO server on the loopback address, whose objects can be copied from and to a folder. The copies
 * bypass Gyre, so that the objects' keys are part of the stored data.
 */
final class MinioBucket implements AutoCloseable {
    private static final String BUCKET = "snapshots";
    private static final String KEY = "key-of-the-test";
    private static final String SECRET = "secret-of-the-test";
    private static final StaticCredentialsProvider CREDENTIALS =
            StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, SECRET));

    private final S3Buckets buckets = S3Buckets.configuring(builder -> builder.credentialsProvider(CREDENTIALS));
    private final String endpoint;
    private final S3Client client;
    private final Process server;

    /** Starts a server with its files in {@code folder}, and creates the bucket. */
    MinioBucket(Path folder) throws IOException {
        var address = "127.0.0.1:" + FreePorts.next();
        endpoint = "http://" + address;
        client = S3Client.builder()
                .endpointOverride(URI.create(endpoint))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(CREDENTIALS)
                .build();
        var minio = new ProcessBuilder(
                        Program.MINIO.path().toString(),
                        "server",
                        "--quiet",
                        "--address=" + address,
                        "--certs-dir=" + folder.resolve("certs"),
                        folder.resolve("data").toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("minio.log").toFile());
        minio.environment().putAll(Map.of("MINIO_ROOT_USER", KEY, "MINIO_ROOT_PASSWORD", SECRET));
        minio.environment()
                .putAll(Map.of("MINIO_UPDATE", "off", "MINIO_BROWSER", "off", "MINIO_CALLHOME_ENABLE", "off"));
        server = minio.start();
        try {
            await().atMost(Duration.ofSeconds(90))
                    .ignoreExceptionsInstanceOf(SdkException.class)
                    .until(() -> client.listBuckets() != null);
            client.createBucket(request -> request.bucket(BUCKET));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns the location of snapshots. Stored keys begin with its prefix, so that must not change. */
    SnapshotLocation location() {
        return location("released");
    }

    /** Returns the location of a prefix in the bucket. */
    SnapshotLocation location(String prefix) {
        return SnapshotLocation.of("s3://" + BUCKET + "/" + prefix + "?endpoint=" + endpoint + "&region=us-east-1")
                .using(buckets);
    }

    /** Copies each object to the file below {@code folder} that its key names. */
    void download(Path folder) throws IOException {
        for (var object :
                client.listObjectsV2(request -> request.bucket(BUCKET)).contents()) {
            var file = folder.resolve(object.key());
            Files.createDirectories(file.getParent());
            client.getObject(request -> request.bucket(BUCKET).key(object.key()), file);
        }
    }

    /** Reverses {@link #download}. */
    void upload(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var key = folder.relativize(file).toString();
                client.putObject(request -> request.bucket(BUCKET).key(key), RequestBody.fromFile(file));
            }
        }
    }

    @Override
    public void close() {
        server.destroyForcibly().onExit().join();
        buckets.close();
        client.close();
    }
}
