package dev.gyre.stream.snapshot;

import static dev.gyre.stream.snapshot.SnapshotStoreTest.content;
import static dev.gyre.stream.snapshot.SnapshotStoreTest.error;
import static dev.gyre.stream.snapshot.SnapshotStoreTest.random;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.verify;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.StorageException;
import dev.gyre.stream.snapshot.FolderBucket.Kind;
import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FolderBucketTest {
    private static final int PART_BYTES = 100;

    @TempDir
    Path parent;

    private final SnapshotStoreTest.Loop loop = new SnapshotStoreTest.Loop();

    private Path folder() {
        return parent.resolve("snapshots");
    }

    private List<String> files() throws IOException {
        try (var files = Files.list(folder())) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /** A file system with a limited capacity. */
    private static final class Quota extends SnapshotFileSystem {
        private int left;

        Quota(int bytes) {
            this.left = bytes;
        }

        @Override
        int write(FileChannel channel, ByteBuffer bytes) throws IOException {
            if (left == 0) {
                throw new IOException("No space left on device");
            }
            var part = bytes.slice(bytes.position(), Math.min(left, bytes.remaining()));
            int written = super.write(channel, part);
            bytes.position(bytes.position() + written);
            left -= written;
            return written;
        }
    }

    /** A file system that crashes before a file is renamed, without cleaning up. */
    private static final class Crash extends SnapshotFileSystem {
        @Override
        void move(Path from, Path to) {
            throw new IllegalStateException("the process ends");
        }
    }

    /** A file system on which the fsync of a folder fails. */
    private static final class LostNames extends SnapshotFileSystem {
        @Override
        void forceFolder(Path folder) throws IOException {
            throw new IOException("Input/output error");
        }
    }

    private BucketSnapshots store(Kind kind, SnapshotFileSystem files) throws IOException {
        var bucket = new FolderBucket(folder(), kind, files);
        bucket.create();
        return new BucketSnapshots(SnapshotLocation.of(folder()), Optional.of(bucket), loop, PART_BYTES);
    }

    private BucketSnapshots store(SnapshotFileSystem files) throws IOException {
        return store(Kind.SNAPSHOTS, files);
    }

    private BucketSnapshots store() throws IOException {
        return store(new SnapshotFileSystem());
    }

    @ParameterizedTest
    @ValueSource(ints = {PART_BYTES - 1, 3 * PART_BYTES})
    void fullDiskIsSaidWithTheFileAndNothingIsLeft(int size) throws IOException {
        for (int room = 0; room < size + 24; room += 20) {
            var outcome = loop.await(store(new Quota(room)).put("a", content(random(size))));
            assertThat(outcome).isInstanceOf(Outcome.Failed.class);
            assertThat(error(outcome).code()).isEqualTo(ErrorCode.TEMPORARILY_UNAVAILABLE);
            assertThat(error(outcome).text())
                    .startsWith(folder().resolve("a")
                            + " cannot be written: No space left on device. Free some disk space");
            assertThat(files()).isEmpty();
            loop.drain();
        }
    }

    @Test
    void crashBeforeTheRenameLeavesAnUploadThatASweepAborts() throws IOException {
        var crashing = store(new Crash());
        for (var name : List.of("a", "b")) {
            assertThat(loop.await(crashing.put(name, content(random(10))))).isInstanceOf(Outcome.Unknown.class);
        }
        var next = store();
        assertThat(loop.await(next.list()).orThrow()).isEmpty();

        assertThat(loop.await(next.sweep("a"::equals)).orThrow()).containsExactly("a");

        assertThat(files()).containsExactly(".putting-b");
    }

    @Test
    void uploadWhoseFileAnotherProcessHasDeletedIsNotStored() throws IOException {
        var writing = store().write("a");
        loop.await(writing.write(ByteBuffer.wrap(random(2 * PART_BYTES))));
        assertThat(loop.await(store().sweep(name -> true)).orThrow()).containsExactly("a");

        assertThat(loop.await(writing.finish())).isNotInstanceOf(Outcome.Ok.class);
        assertThat(files()).isEmpty();
    }

    @Test
    void partsMayArriveInAnyOrderButNoneMayBeMissing() throws IOException {
        var bucket = store().bucket();
        var upload = bucket.beginUpload("a");
        var receipts = Stream.of(3, 1, 2)
                .map(number -> bucket.putPart(upload, number, content(new byte[] {number.byteValue()})))
                .sorted()
                .toList();
        bucket.completeUpload(upload, receipts);
        assertThat(bucket.get("a").orElseThrow().bytes()).containsExactly(1, 2, 3);

        var gapped = bucket.beginUpload("b");
        var second = bucket.putPart(gapped, 2, content(random(10)));
        assertThatThrownBy(() -> bucket.completeUpload(gapped, List.of("1", second)))
                .hasMessageContaining("only 0 of 2 parts");
        assertThat(files()).containsExactly("a");
    }

    @Test
    void objectTakesOneSyncOfItsFileAndOneOfTheFolder() throws IOException {
        var files = spy(new SnapshotFileSystem());
        loop.await(store(files).put("a", content(random(5 * PART_BYTES)))).orThrow();

        var order = inOrder(files);
        order.verify(files).force(any());
        order.verify(files).move(any(), any());
        order.verify(files).forceFolder(folder());
        verify(files).force(any());
        verify(files).forceFolder(any());
    }

    @Test
    void failureAfterTheNameIsUnknown() throws IOException {
        var failing = store(new LostNames());
        var outcome = loop.await(failing.put("a", content(random(10))));
        assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
        assertThat(error(outcome).text()).contains("may or may not have been stored");
        var deleted = loop.await(failing.delete("a"));
        assertThat(deleted).isInstanceOf(Outcome.Unknown.class);
        assertThat(error(deleted).text()).contains("may reappear");
    }

    @Test
    void filesAndFolderAreTheirOwnersAlone() throws IOException {
        loop.await(store().put("a", content(random(10)))).orThrow();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder())))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder().resolve("a"))))
                .isEqualTo("rw-------");
    }

    @Test
    void fileOfADatabaseIsLinkedBothWays() throws IOException {
        var name = "rows-1-by-a-of-0-in-1-1-000001.sst";
        var local = Files.write(parent.resolve("local"), random(10));
        var store = store();

        assertThat(loop.await(store.putLink(name, local)).orThrow()).isTrue();
        assertThat(loop.await(store.getLink(name, parent.resolve("restored"))).orThrow())
                .isTrue();

        assertThat(Files.isSameFile(local, parent.resolve("restored"))).isTrue();
        assertThat(loop.await(store.read(name, 0, 10)).orThrow()).isEqualTo(random(10));
    }

    @Test
    void savepointHasPlainCopies() throws IOException {
        var savepoint = store(Kind.SAVEPOINT, new SnapshotFileSystem());
        loop.await(savepoint.put("a", content(random(10)))).orThrow();

        assertThat(folder().resolve("a")).hasBinaryContent(random(10));
        assertThat(loop.await(savepoint.getLink("a", parent.resolve("link"))).orThrow())
                .isFalse();
    }

    @Test
    @Slow
    void eachFlippedBitAndEachMissingByteIsRefused() throws IOException {
        var file = folder().resolve("a");
        loop.await(store().put("a", content(random(300)))).orThrow();
        var whole = Files.readAllBytes(file);
        for (int bit = 0; bit < whole.length * 8; bit++) {
            var damaged = whole.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            checkRefused(file, damaged);
        }
        for (int length = 0; length < whole.length; length++) {
            checkRefused(file, Arrays.copyOf(whole, length));
        }
        checkRefused(file, Arrays.copyOf(whole, whole.length + 1));
    }

    private void checkRefused(Path file, byte[] bytes) throws IOException {
        Files.write(file, bytes);
        var outcome = loop.await(store().read("a", 0, 1));
        assertThat(outcome).isInstanceOf(Outcome.Failed.class);
        assertThat(error(outcome).code()).isEqualTo(SnapshotStore.DAMAGED);
        assertThat(error(outcome).text()).startsWith(file.toString());
    }

    @Test
    void folderThatWentIsNamedAndUsedAgainWhenItIsBack() throws IOException {
        var store = store();
        Files.delete(folder());
        var error = error(loop.await(store.put("a", content(random(10)))));
        assertThat(error.text())
                .isEqualTo(folder().resolve("a") + " cannot be written: the folder " + folder()
                        + " does not exist. Create it, or mount its disk");
        Files.createDirectory(folder());
        loop.await(store.put("a", content(random(10)))).orThrow();
    }

    @Test
    void objectOfAWorkerWithAnotherFolderIsNotFound() throws IOException {
        var error = error(loop.await(store().find("a")));
        assertThat(error.code()).isEqualTo(ErrorCode.KEY_DOES_NOT_EXIST);
        assertThat(error.text()).startsWith(folder() + " has no a, although a worker has stored it: ");
    }

    @Test
    void folderOfAJobIsMadeBelowASharedOneThatIsThere() throws IOException {
        var shared = parent.resolve("shared");
        var store = new BucketSnapshots(SnapshotLocation.of(shared).ofJob("../a job*"), Kind.SHARED_SNAPSHOTS, loop);
        assertThat(error(loop.await(store.put("a", content(random(10))))).text())
                .contains("the folder " + shared + " does not exist");

        Files.createDirectory(shared);
        loop.await(store.put("a", content(random(10)))).orThrow();

        assertThat(shared.resolve("job-..%2Fa%20job%2A").resolve("a")).exists();
    }

    @Test
    void placeThatIsNoFolderIsNamed() throws IOException {
        Files.writeString(folder(), "a file");
        assertThatThrownBy(() -> SnapshotStores.inFolder(folder()))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(folder() + " cannot be used as a directory of snapshots");
    }
}
