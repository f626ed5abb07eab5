package dev.gyre.s3;

import dev.gyre.stream.snapshot.Bucket;
import dev.gyre.stream.snapshot.SnapshotLocation;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * The provider of buckets on the AWS SDK. A job finds it by itself, and then takes its credentials from the SDK's
 * default chain: system properties, environment variables, a web identity token, the profile, and the container's or
 * the instance's role. To configure the client in code, attach a provider to the location:
 *
 * <pre>{@code
 * var buckets = S3Buckets.configuring(client -> client.credentialsProvider(credentials));
 * Job durable = job.snapshotsIn(SnapshotLocation.of(url).using(buckets));
 * }</pre>
 *
 * <p>A provider creates one client for each combination of endpoint and region, on the thread of its first request.
 * This class is thread-safe.
 */
public final class S3Buckets implements Bucket.Provider, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** How long a server may be silent. After an outage that has dropped packets, requests resume within this time. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** Ends an upload that hangs, which a socket's timeout does not. It allows a part of 8 MiB at 1.1 Mbit/s. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(60);

    /** Enough to hide throttling and single errors. The job retries whole snapshots, and reports why. */
    private static final int ATTEMPTS = 4;

    private final Consumer<S3ClientBuilder> configuration;
    private final ConcurrentHashMap<Server, S3Client> clients = new ConcurrentHashMap<>();

    private record Server(Optional<URI> endpoint, Optional<String> region) {}

    /** Creates a provider whose clients are configured by the location and the environment. */
    public S3Buckets() {
        this(client -> {});
    }

    private S3Buckets(Consumer<S3ClientBuilder> configuration) {
        this.configuration = configuration;
    }

    /**
     * Returns a provider that passes the builder of each client to {@code configuration}. The builder already has the
     * location's endpoint and region, and Gyre's timeouts.
     */
    public static S3Buckets configuring(Consumer<S3ClientBuilder> configuration) {
        return new S3Buckets(configuration);
    }

    @Override
    public Bucket open(SnapshotLocation location) {
        var server = new Server(location.endpoint(), location.region());
        return new S3Bucket(location, () -> clients.computeIfAbsent(server, this::client));
    }

    private S3Client client(Server server) {
        var builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(READ_TIMEOUT))
                .overrideConfiguration(overrides -> overrides
                        .apiCallAttemptTimeout(ATTEMPT_TIMEOUT)
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS)
                                .build()))
                // Many compatible servers lack the SDK's newer checksums. S3Bucket sends Content-MD5 instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        server.endpoint.ifPresent(endpoint ->
                builder.endpointOverride(endpoint).forcePathStyle(true).region(regionOfOtherServers()));
        server.region.map(Region::of).ifPresent(builder::region);
        configuration.accept(builder);
        return builder.build();
    }

    /** Returns the region for a server that is not Amazon's, for which the SDK must not ask an instance's metadata. */
    private static Region regionOfOtherServers() {
        var configured = System.getProperty("aws.region", System.getenv().getOrDefault("AWS_REGION", ""));
        return configured.isBlank() ? Region.US_EAST_1 : Region.of(configured);
    }

    /** Closes the clients. This is optional, and should wait until the jobs that use this provider have stopped. */
    @Override
    public void close() {
        clients.values().forEach(S3Client::close);
        clients.clear();
    }
}
