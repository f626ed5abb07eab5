package dev.gyre.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.RpcError;
import dev.gyre.stream.snapshot.Background;
import dev.gyre.stream.snapshot.Bucket;
import dev.gyre.stream.snapshot.BucketSnapshots;
import dev.gyre.stream.snapshot.SnapshotLocation;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the contract of {@link Bucket}, and the messages of its errors, against a real server. */
@Needs(Program.MINIO)
class S3BucketTest {
    private static Minio minio;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        minio = new Minio(folder);
    }

    @AfterAll
    static void stop() {
        minio.close();
    }

    private static List<ByteBuffer> content(String text) {
        return List.of(ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    @Test
    void conditionalWriteSucceedsOnlyOnTheExpectedContent() {
        var bucket = minio.location("conditions").open();
        var first = bucket.putIf("x", new byte[] {1}, Optional.empty());
        assertThat(first).isPresent().isEqualTo(bucket.get("x").map(Bucket.Tagged::tag));
        assertThat(bucket.putIf("x", new byte[] {2}, Optional.empty())).isEmpty();
        var second = bucket.putIf("x", new byte[] {3}, first);
        assertThat(second).isPresent();
        assertThat(bucket.putIf("x", new byte[] {4}, first)).isEmpty();
        assertThat(bucket.get("x").orElseThrow().bytes()).containsExactly(3);

        bucket.delete("x");
        assertThat(bucket.get("x")).isEmpty();
    }

    @Test
    void rangesEndWithTheObject() {
        var bucket = minio.location("ranges").open();
        bucket.put("x", content("abcdef"));
        assertThat(bucket.read("x", 2, 3).orElseThrow()).asString(UTF_8).isEqualTo("cde");
        assertThat(bucket.read("x", 4, 10).orElseThrow()).asString(UTF_8).isEqualTo("ef");
        assertThat(bucket.read("x", 6, 1).orElseThrow()).isEmpty();
        assertThat(bucket.read("y", 0, 1)).isEmpty();
        assertThat(bucket.exists("x")).isTrue();
        assertThat(bucket.exists("y")).isFalse();
    }

    @Test
    void listingsAndSweepsStayWithinTheirPrefix() {
        var own = minio.location("list").ofJob("a job");
        var neighbours = List.of(minio.location("list").ofJob("a job 2"), own.ofJob("nested"));
        for (var location : List.of(own, neighbours.get(0), neighbours.get(1))) {
            location.open().put("old", content("1"));
            location.open().put("new", content("2"));
            location.open().beginUpload("old-upload");
            location.open().beginUpload("new-upload");
        }

        var swept = new BucketSnapshots(own, Background.INLINE).sweep(name -> name.startsWith("old"));

        assertThat(swept.outcome().orThrow()).containsExactly("old", "old-upload");
        assertThat(own.open().list()).containsExactly("new");
        assertThat(own.open().uploads()).extracting(Bucket.Upload::name).containsExactly("new-upload");
        assertThat(neighbours).allSatisfy(other -> {
            assertThat(other.open().list()).containsExactly("new", "old");
            assertThat(other.open().uploads()).hasSize(2);
        });
    }

    @Test
    void largeObjectIsUploadedInParts() {
        var location = minio.location("large");
        var store = new BucketSnapshots(location, Background.INLINE);
        var bytes = new byte[9 << 20];
        new Random(1).nextBytes(bytes);

        var writing = store.write("x");
        writing.write(ByteBuffer.wrap(bytes));
        assertThat(location.open().uploads()).hasSize(1);
        assertThat(writing.finish().outcome().orThrow().size()).isEqualTo(bytes.length);

        int border = 8 << 20;
        assertThat(store.read("x", border - 5, 10).outcome().orThrow())
                .isEqualTo(Arrays.copyOfRange(bytes, border - 5, border + 5));
        assertThat(location.open().uploads()).isEmpty();
    }

    @Test
    void wrongCredentialsAreNamedButNotShown() {
        for (var key : List.of(Minio.KEY, "another-key")) {
            try (var buckets = Minio.buckets(key, "another-secret")) {
                assertThatThrownBy(
                                () -> minio.location("a").using(buckets).open().get("x"))
                        .isInstanceOf(RpcError.class)
                        .hasMessageContainingAll("cannot read x in s3://snapshots/a", "403", "AWS_ACCESS_KEY_ID")
                        .hasMessageNotContainingAny(key, "another-secret")
                        .hasNoCause();
            }
        }
    }

    @Test
    void missingBucketIsNotTakenForMissingObject() {
        var location = SnapshotLocation.of("s3://misspelt/a").onServerOf(minio.location("a"));
        assertThatThrownBy(() -> location.open().get("x")).hasMessageContaining("Create the bucket misspelt");
    }
}
