package dev.gyre.s3;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.snapshot.SnapshotLocation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;

/** Tests the client against a socket that accepts connections and does nothing else. */
class SilentServerTest {
    @Test
    @Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void uploadToAServerThatReadsNothingEnds() throws IOException {
        try (var deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var impatient =
                        S3Buckets.configuring(client -> client.credentialsProvider(Minio.credentials("key", "secret"))
                                .overrideConfiguration(overrides -> overrides
                                        .apiCallAttemptTimeout(Duration.ofMillis(500))
                                        .retryStrategy(AwsRetryStrategy.doNotRetry())))) {
            var location = SnapshotLocation.of("s3://bucket/a?endpoint=http://127.0.0.1:" + deaf.getLocalPort());
            var moreThanSocketsBuffer = List.of(ByteBuffer.allocate(32 << 20));
            assertThatThrownBy(() -> location.using(impatient).open().put("x", moreThanSocketsBuffer))
                    .hasMessageContaining("the server does not answer");
        }
    }
}
