package dev.gyre.operator.simulation;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.stream.snapshot.Bucket;
import dev.gyre.stream.snapshot.SnapshotLocation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** An object store with one bucket, for objects that are small enough to be written at once. */
final class MemoryStore {
    static final String BUCKET = "s3://simulated";

    boolean isDown;

    private final SortedMap<String, SortedMap<String, Bucket.Tagged>> prefixes = new TreeMap<>();
    private long lastTag;

    /** Returns a location as a process with right or wrong credentials sees it. */
    SnapshotLocation location(String url, boolean hasAccess) {
        return SnapshotLocation.of(url).using(location -> new Prefix(location.toString(), hasAccess));
    }

    private final class Prefix implements Bucket {
        private final String url;
        private final boolean hasAccess;

        Prefix(String url, boolean hasAccess) {
            this.url = url;
            this.hasAccess = hasAccess;
        }

        private SortedMap<String, Tagged> objects() {
            if (isDown) {
                throw new RpcError(ErrorCode.CRASH, url + " does not answer");
            }
            if (!hasAccess || !url.startsWith(BUCKET + "/")) {
                throw new RpcError(ErrorCode.PRECONDITION_FAILED, url + " does not exist, or refuses the credentials");
            }
            return prefixes.computeIfAbsent(url, absent -> new TreeMap<>());
        }

        @Override
        public Optional<Tagged> get(String name) {
            return Optional.ofNullable(objects().get(name));
        }

        @Override
        public Optional<byte[]> read(String name, long offset, int length) {
            return get(name)
                    .map(Tagged::bytes)
                    .map(bytes -> Arrays.copyOfRange(bytes, (int) Math.min(offset, bytes.length), (int)
                            Math.min(offset + length, bytes.length)));
        }

        @Override
        public boolean exists(String name) {
            return get(name).isPresent();
        }

        @Override
        public void put(String name, List<ByteBuffer> content) {
            var all = ByteBuffer.allocate(
                    content.stream().mapToInt(ByteBuffer::remaining).sum());
            content.forEach(slice -> all.put(slice.duplicate()));
            objects().put(name, new Tagged(all.array(), String.valueOf(++lastTag)));
        }

        @Override
        public Optional<String> putIf(String name, byte[] content, Optional<String> expectedTag) {
            if (!get(name).map(Tagged::tag).equals(expectedTag)) {
                return Optional.empty();
            }
            put(name, List.of(ByteBuffer.wrap(content)));
            return get(name).map(Tagged::tag);
        }

        @Override
        public void delete(String name) {
            objects().remove(name);
        }

        @Override
        public List<String> list() {
            return List.copyOf(objects().keySet());
        }

        @Override
        public Upload beginUpload(String name) {
            throw new UnsupportedOperationException("a multipart upload");
        }

        @Override
        public String putPart(Upload upload, int number, List<ByteBuffer> content) {
            throw new UnsupportedOperationException("a multipart upload");
        }

        @Override
        public void completeUpload(Upload upload, List<String> receipts) {
            throw new UnsupportedOperationException("a multipart upload");
        }

        @Override
        public void abortUpload(Upload upload) {
            throw new UnsupportedOperationException("a multipart upload");
        }

        @Override
        public List<Upload> uploads() {
            return List.of();
        }
    }
}
