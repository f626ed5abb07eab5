package dev.gyre.s3;

import dev.gyre.stream.snapshot.SnapshotLocation;
import dev.gyre.testsupport.MinioServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A {@link MinioServer} with a client. */
final class Minio implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(90);
    static final String BUCKET = MinioServer.BUCKET;
    static final String KEY = MinioServer.KEY;
    static final String SECRET = MinioServer.SECRET;

    static {
        // For the provider that jobs find by themselves. It must not look for credentials anywhere else.
        System.setProperty("aws.accessKeyId", KEY);
        System.setProperty("aws.secretAccessKey", SECRET);
        System.setProperty("aws.disableEc2Metadata", "true");
    }

    private final MinioServer server;
    private final S3Client client;

    Minio(Path folder) throws IOException {
        server = new MinioServer(folder);
        client = S3Client.builder()
                .endpointOverride(URI.create(endpoint()))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(credentials(KEY, SECRET))
                .build();
    }

    static StaticCredentialsProvider credentials(String key, String secret) {
        return StaticCredentialsProvider.create(AwsBasicCredentials.create(key, secret));
    }

    static S3Buckets buckets(String key, String secret) {
        var credentials = credentials(key, secret);
        return S3Buckets.configuring(client -> client.credentialsProvider(credentials));
    }

    String endpoint() {
        return server.endpoint();
    }

    String url(String prefix) {
        return server.url(prefix);
    }

    /** Returns the keys of the objects below a prefix. */
    List<String> keys(String prefix) {
        return client.listObjectsV2(request -> request.bucket(BUCKET).prefix(prefix + "/")).contents().stream()
                .map(S3Object::key)
                .toList();
    }

    SnapshotLocation location(String prefix) {
        return SnapshotLocation.of(url(prefix));
    }

    /** Kills the server. Its data stays. */
    void kill() {
        server.kill();
    }

    void restart() throws IOException {
        server.restart();
    }

    @Override
    public void close() {
        kill();
        client.close();
    }
}
