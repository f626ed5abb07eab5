package dev.gyre.stream.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.testsupport.EveryCommit;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the contract of {@link SnapshotStore} against every implementation. */
class SnapshotStoreTest {
    /** Makes a few blocks of checksums take several parts, whose ends lie within blocks. */
    private static final int PART_BYTES = 10_000;

    @TempDir
    Path folder;

    /** Makes the test's thread act as a worker's: it completes queued promises while it waits for one. */
    static class Loop implements Executor, Background {
        private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();

        @Override
        public void execute(Runnable action) {
            queue.add(action);
        }

        @Override
        public <T> Promise<T> run(Callable<T> work) {
            var promise = new Promise<T>();
            execute(() -> promise.complete(Outcome.attempt(work)));
            return promise;
        }

        void drain() {
            for (var next = queue.poll(); next != null; next = queue.poll()) {
                next.run();
            }
        }

        <T> Outcome<T> await(Promise<T> promise) {
            try {
                while (!promise.isDone()) {
                    var next = queue.poll(20, TimeUnit.SECONDS);
                    assertThat(next).as("a completion within 20 s").isNotNull();
                    next.run();
                }
                return promise.outcome();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    static RpcError error(Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Ok<?> ok -> throw new AssertionError("no error: " + ok);
            case Outcome.Failed<?>(var error) -> error;
            case Outcome.Unknown<?>(var error) -> error;
        };
    }

    static List<ByteBuffer> content(byte[] bytes, int... cuts) {
        var slices = new ArrayList<ByteBuffer>();
        int from = 0;
        for (int cut : cuts) {
            slices.add(ByteBuffer.wrap(bytes, from, cut - from));
            from = cut;
        }
        slices.add(ByteBuffer.wrap(bytes, from, bytes.length - from));
        return slices;
    }

    static byte[] random(int length) {
        var bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    /** Runs a test against each kind of store. */
    private void onEach(BiConsumer<SnapshotStore, Loop> behaviour) {
        var loop = new Loop();
        behaviour.accept(new BucketSnapshots(new MemoryBuckets(1).location("a"), loop), loop);
        onEachLocal(behaviour);
    }

    /** Runs a test against each kind of store except that in a remote bucket. */
    private void onEachLocal(BiConsumer<SnapshotStore, Loop> behaviour) {
        var loop = new Loop();
        behaviour.accept(new MemorySnapshots().store(loop), loop);
        for (var kind : FolderBucket.Kind.values()) {
            var own = folder.resolve(kind.name());
            assertThat(own.toFile().mkdir()).isTrue();
            var bucket = new FolderBucket(own, kind, new SnapshotFileSystem());
            behaviour.accept(
                    new BucketSnapshots(SnapshotLocation.of(own), Optional.of(bucket), loop, PART_BYTES), loop);
        }
        for (int nodes : new int[] {1, 3, 4}) {
            var simulated = new SimulatedLoop(nodes, ReplicatedSnapshotsTest.SMALL);
            behaviour.accept(simulated.store("n" + (nodes - 1)), simulated);
        }
    }

    @Test
    @EveryCommit
    void objectsComeBackWholeAndInParts() {
        onEach((store, loop) -> {
            for (int length :
                    new int[] {0, 1, 1000, BlockChecksums.BLOCK, BlockChecksums.BLOCK + 1, 5 * BlockChecksums.BLOCK - 1
                    }) {
                var bytes = random(length);
                var name = "object-" + length;
                assertThat(loop.await(store.put(name, content(bytes, length / 3, length / 2))))
                        .isEqualTo(new Outcome.Ok<>(new SnapshotStore.Stored(name, length)));
                assertThat(loop.await(store.read(name, 0, length)).orThrow()).isEqualTo(bytes);
                for (int from = 0; from <= length; from += Math.max(1, length / 7)) {
                    int to = Math.min(length, from + length / 3);
                    assertThat(loop.await(store.read(name, from, to - from)).orThrow())
                            .isEqualTo(Arrays.copyOfRange(bytes, from, to));
                }
                assertThat(error(loop.await(store.read(name, length, 1))).code())
                        .isEqualTo(ErrorCode.PRECONDITION_FAILED);
            }
        });
    }

    @Test
    void objectsAreWrittenPieceByPieceAndSeenWhole() {
        onEach((store, loop) -> {
            var bytes = random(3 * BlockChecksums.BLOCK + 7);
            var writing = store.write("a");
            for (var piece : content(bytes, 10, 5000, 5000, BlockChecksums.BLOCK + 1)) {
                assertThat(loop.await(writing.write(piece.duplicate())).orThrow())
                        .isEqualTo(piece.remaining());
            }
            assertThat(loop.await(store.list()).orThrow()).isEmpty();
            assertThat(loop.await(writing.finish()).orThrow()).isEqualTo(new SnapshotStore.Stored("a", bytes.length));
            assertThat(loop.await(store.read("a", 0, bytes.length)).orThrow()).isEqualTo(bytes);
            assertThat(loop.await(store.find("a")).orThrow()).isEqualTo("a");
            assertThatThrownBy(() -> store.write(".hidden")).isInstanceOf(IllegalArgumentException.class);
        });
    }

    @Test
    void ofWhatIsGivenUpNothingStays() {
        onEach((store, loop) -> {
            var writing = store.write("a");
            loop.await(writing.write(ByteBuffer.wrap(random(3 * PART_BYTES))));
            writing.giveUp();
            loop.drain();
            assertThat(loop.await(store.list()).orThrow()).isEmpty();
            loop.await(store.put("a", content(random(10)))).orThrow();
            assertThat(loop.await(store.read("a", 0, 10)).orThrow()).isEqualTo(random(10));
        });
    }

    @Test
    void nameIsUsedOnce() {
        onEachLocal((store, loop) -> {
            loop.await(store.put("a", content(random(10)))).orThrow();
            var second = error(loop.await(store.put("a", content(random(11)))));
            assertThat(second.code()).isEqualTo(ErrorCode.KEY_ALREADY_EXISTS);
            assertThat(error(loop.await(store.write("a").finish())).code()).isEqualTo(ErrorCode.KEY_ALREADY_EXISTS);
            assertThat(loop.await(store.read("a", 0, 10)).orThrow()).isEqualTo(random(10));
            assertThatThrownBy(() -> store.put(".hidden", List.of())).isInstanceOf(IllegalArgumentException.class);
        });
    }

    @Test
    void objectsAreListedInOrderAndDeletedOnceOrTwice() {
        onEach((store, loop) -> {
            for (var name : List.of("b", "c", "a")) {
                loop.await(store.put(name, content(random(9)))).orThrow();
            }
            assertThat(loop.await(store.list()).orThrow()).containsExactly("a", "b", "c");
            assertThat(loop.await(store.delete("b")).orThrow()).isEqualTo(new SnapshotStore.Deleted("b"));
            assertThat(loop.await(store.delete("b")).orThrow()).isEqualTo(new SnapshotStore.Deleted("b"));
            assertThat(loop.await(store.list()).orThrow()).containsExactly("a", "c");
            assertThat(error(loop.await(store.read("b", 0, 1))).code()).isEqualTo(ErrorCode.KEY_DOES_NOT_EXIST);
        });
    }

    @Test
    void partWithNegativeBoundsIsRefusedAtOnce() {
        onEach((store, loop) -> {
            assertThatThrownBy(() -> store.read("a", -1, 1)).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> store.read("a", 0, -1)).isInstanceOf(IllegalArgumentException.class);
        });
    }

    @Test
    void nothingIsCompletedButOnTheWorkersThread() {
        onEach((store, loop) -> {
            var promise = store.put("a", content(random(9)));
            assertThat(promise.isDone()).isFalse();
            loop.await(promise).orThrow();
        });
    }

    @Test
    void boundOfTheMemoryIsSaidWithWhatToDo() {
        var memory = new MemorySnapshots(100);
        var loop = new Loop();
        var store = memory.store(loop);
        loop.await(store.put("a", content(random(60)))).orThrow();
        var error = error(loop.await(store.put("b", content(random(41)))));
        assertThat(error.code()).isEqualTo(ErrorCode.TEMPORARILY_UNAVAILABLE);
        assertThat(error.text())
                .isEqualTo("the snapshots in memory take 60 bytes, and the 41 bytes of b would exceed the limit"
                        + " of 100; raise the limit, or keep snapshots in a directory");
        loop.await(store.delete("a")).orThrow();
        loop.await(store.put("b", content(random(41)))).orThrow();
        assertThat(memory.size()).isEqualTo(41);
    }

    @Test
    void damageInMemoryIsFoundAndItsBlockNamed() {
        var memory = new MemorySnapshots();
        var loop = new Loop();
        var store = memory.store(loop);
        loop.await(store.put("a", content(random(3 * BlockChecksums.BLOCK)))).orThrow();
        memory.damage("a", (BlockChecksums.BLOCK + 5L) * 8);
        var error = error(loop.await(store.read("a", 0, 3 * BlockChecksums.BLOCK)));
        assertThat(error.code()).isEqualTo(SnapshotStore.DAMAGED);
        assertThat(error.text()).isEqualTo("a is damaged at offset 16384: checksum mismatch in a block");
        assertThat(loop.await(store.read("a", 0, 100)).orThrow()).hasSize(100);
    }

    @Test
    void workersPutAtTheSameTime() throws InterruptedException {
        var location = SnapshotLocation.of(folder);
        var threads = new ArrayDeque<Thread>();
        var won = new LinkedBlockingQueue<Integer>();
        for (int worker = 0; worker < 8; worker++) {
            int self = worker;
            var store = new Loop();
            var objects = new BucketSnapshots(location, store);
            threads.add(Thread.ofPlatform().start(() -> {
                for (int i = 0; i < 10; i++) {
                    store.await(objects.put("own-" + self + "-" + i, content(random(1000 + self))))
                            .orThrow();
                }
                if (store.await(objects.put("shared", content(new byte[] {(byte) self}))) instanceof Outcome.Ok<?>) {
                    won.add(self);
                }
            }));
        }
        for (var thread : threads) {
            thread.join();
        }
        var loop = new Loop();
        var store = new BucketSnapshots(location, loop);
        assertThat(loop.await(store.list()).orThrow()).hasSize(81);
        assertThat(won).hasSize(1);
        assertThat(loop.await(store.read("shared", 0, 1)).orThrow())
                .containsExactly(won.remove().byteValue());
    }
}
