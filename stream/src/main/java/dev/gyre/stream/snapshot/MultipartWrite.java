package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.snapshot.SnapshotStore.Stored;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The write of one object to a bucket. A small object takes a single request. A large one is uploaded in parts while it
 * is being written, so only a few parts are in memory. After the first failure, the remaining bytes are dropped.
 */
final class MultipartWrite implements SnapshotStore.Writing {
    private static final Logger log = SafeLogger.of(MultipartWrite.class);

    /** While this many parts are being uploaded, the writer is asked to wait. */
    private static final int MAX_PARTS_IN_FLIGHT = 2;

    private final Bucket bucket;
    private final Background requests;
    private final String name;
    private final int partBytes;
    private final List<ByteBuffer> buffered = new ArrayList<>();
    private final List<Promise<String>> receipts = new ArrayList<>();

    private long bufferedBytes;
    private long size;
    private @Nullable Promise<Bucket.Upload> upload;
    private @Nullable RpcError failure;

    MultipartWrite(Bucket bucket, Background requests, String name, int partBytes) {
        this.bucket = bucket;
        this.requests = requests;
        this.name = name;
        this.partBytes = partBytes;
    }

    @Override
    public Promise<Integer> write(ByteBuffer bytes) {
        int length = bytes.remaining();
        size += length;
        // Parts have exactly the same size, which some servers demand.
        for (int at = 0; at < length && failure == null; ) {
            int taken = (int) Math.min(length - at, partBytes - bufferedBytes);
            buffered.add(bytes.slice(bytes.position() + at, taken));
            bufferedBytes += taken;
            at += taken;
            if (bufferedBytes == partBytes) {
                uploadPart();
            }
        }
        var accepted = Promises.ok(length);
        return receipts.size() < MAX_PARTS_IN_FLIGHT
                ? accepted
                : receipts.get(receipts.size() - MAX_PARTS_IN_FLIGHT).then(uploaded -> accepted);
    }

    private List<ByteBuffer> takeBuffered() {
        var content = List.copyOf(buffered);
        buffered.clear();
        bufferedBytes = 0;
        return content;
    }

    private void uploadPart() {
        if (upload == null) {
            upload = requests.run(() -> bucket.beginUpload(name));
        }
        var content = takeBuffered();
        int number = receipts.size() + 1;
        var turn = number > MAX_PARTS_IN_FLIGHT ? receipts.get(number - 1 - MAX_PARTS_IN_FLIGHT) : upload;
        var begun = upload;
        var receipt = turn.then(ready -> with(begun, open -> () -> bucket.putPart(open, number, content)));
        receipts.add(receipt);
    }

    /** Runs a request of the upload, unless an earlier one has failed. */
    private <T> Promise<T> with(Promise<Bucket.Upload> begun, Function<Bucket.Upload, Callable<T>> request) {
        return begun.then(open -> {
            note(open);
            if (failure != null) {
                return Promise.of(Outcome.of(failure));
            }
            var result = requests.run(request.apply(open.orThrow()));
            result.whenDone(this::note);
            return result;
        });
    }

    private void note(Outcome<?> outcome) {
        if (failure == null) {
            failure = Outcomes.error(outcome).orElse(null);
        }
    }

    @Override
    public Promise<Stored> finish() {
        var stored = new Stored(name, size);
        var begun = upload;
        if (begun == null) {
            var content = takeBuffered();
            return requests.run(() -> {
                bucket.put(name, content);
                return stored;
            });
        }
        if (bufferedBytes > 0) {
            uploadPart();
        }
        var completed = Promise.all(receipts)
                .then(all -> with(begun, open -> {
                    var inOrder = all.orThrow().stream().map(Outcome::orThrow).toList();
                    return () -> {
                        bucket.completeUpload(open, inOrder);
                        return stored;
                    };
                }));
        completed.whenDone(outcome -> {
            if (failure != null) {
                abort(begun);
            }
        });
        return completed;
    }

    @Override
    public void giveUp() {
        note(StoreOutcomeFactory.failed(ErrorCode.ABORT, "the write of " + name + " was given up"));
        buffered.clear();
        if (upload != null) {
            abort(upload);
        }
    }

    /** Aborts the upload once no part is in flight, which could survive the abort. If this fails, a sweep follows. */
    private void abort(Promise<Bucket.Upload> begun) {
        Promise.all(receipts).whenDone(all -> {
            if (begun.outcome() instanceof Outcome.Ok<Bucket.Upload>(var open)) {
                requests.run(() -> {
                            bucket.abortUpload(open);
                            return open;
                        })
                        .whenDone(outcome -> log.debug("abort of the upload of {}: {}", name, outcome));
            }
        });
    }
}
