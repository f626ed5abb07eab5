package dev.gyre.stream.snapshot;

import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.async.TaskLimit;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.CodecException;
import dev.gyre.stream.rows.DatabaseImage;
import dev.gyre.stream.rows.ImageReader;
import dev.gyre.stream.rows.OutlinedGroup;
import dev.gyre.stream.rows.Outlines;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Internal. A reader of the object that one worker wrote for one snapshot. It loads the index first, so that a
 * restoring worker can fetch only the sections that it needs. Everything read is verified with the format's own
 * checksums, independently of the store. All methods must be called on the worker's thread.
 *
 * @see SnapshotPartWriter
 * @hidden
 */
@Internal
public final class SnapshotPart {
    /** The number of bytes fetched from the end of an object, which usually include the whole index. */
    private static final int TAIL = 1 << 16;

    /** The most reads of the files of a database that are in progress at a time. */
    private static final int MAX_FILE_READS = 16;

    private final SnapshotStore store;
    private final List<SectionRef> index;
    /** The full version of each section, without its changes. */
    private final Map<Section, SectionRef> sections;

    /** The sections whose rows are in the files of a database. */
    private final Map<SectionRef, Outlines.Outline> outlines = new LinkedHashMap<>();

    private @Nullable DatabaseImage image;
    private @Nullable ImageReader imageReader;

    private SnapshotPart(SnapshotStore store, List<SectionRef> index) {
        this.store = store;
        this.index = index;
        this.sections = new LinkedHashMap<>();
        index.forEach(ref -> sections.putIfAbsent(ref.section(), ref));
    }

    /**
     * Opens a part by reading its index.
     *
     * @param object the name and size of the part, as recorded in the committed snapshot
     * @return a promise of the part. It fails with {@link SnapshotStore#DAMAGED} if the footer or the index is corrupt,
     *     and with the store's error if the read fails.
     */
    public static Promise<SnapshotPart> open(SnapshotStore store, SnapshotStore.Stored object) {
        return readIndex(store, object).andThen(index -> part(store, index, object));
    }

    /**
     * Reads only the {@link #sections} of a part, and fails like {@link #open}.
     *
     * @since 0.4.0
     */
    public static Promise<List<SectionRef>> readIndex(SnapshotStore store, SnapshotStore.Stored object) {
        int tail = (int) Math.min(TAIL, object.size());
        return thenParse(store.read(object.name(), object.size() - tail, tail), bytes -> {
            var footer = PartFormat.footer(bytes, object.name(), object.size());
            int needed = footer.length() + PartFormat.FOOTER;
            if (needed <= bytes.length) {
                int from = bytes.length - needed;
                var index = Arrays.copyOfRange(bytes, from, from + footer.length());
                return Promises.ok(PartFormat.index(index, object.name(), footer));
            }
            return thenParse(
                    store.read(object.name(), footer.offset(), footer.length()),
                    index -> Promises.ok(PartFormat.index(index, object.name(), footer)));
        });
    }

    private static Promise<SnapshotPart> part(
            SnapshotStore store, List<SectionRef> index, SnapshotStore.Stored object) {
        var part = new SnapshotPart(store, index);
        var opened = Promises.ok(part);
        return part.find(Section.DATABASE_IMAGE)
                .map(ref -> thenParse(part.readStored(ref), bytes -> {
                    part.use(DatabaseImage.read(new BytesIn(bytes, object.name())));
                    return opened;
                }))
                .orElse(opened);
    }

    /**
     * Reads the files of this part's {@link #image} from {@code files} from now on.
     *
     * @since 0.4.0
     */
    @SuppressWarnings("exports") // for the other packages of this module
    public void readFilesFrom(ImageReader.Store files) {
        var reads = new TaskLimit(MAX_FILE_READS);
        imageReader = new ImageReader(
                image().orElseThrow(),
                (name, offset, length) -> reads.run(() -> files.read(name, offset, length)),
                SnapshotStore.DAMAGED);
    }

    private void use(DatabaseImage own) {
        image = own;
        readFilesFrom(store::read);
        for (int position = 0; position < index.size(); position++) {
            var ref = index.get(position);
            own.outlines().at(position).ifPresent(outline -> outlines.put(ref, outline));
        }
    }

    /** Returns the description of the files that hold this part's state on disk, if it has any. */
    @SuppressWarnings("exports") // for the other packages of this module
    public Optional<DatabaseImage> image() {
        return Optional.ofNullable(image);
    }

    /** Returns whether a section has its rows in the files of the database. */
    public boolean isOutline(SectionRef ref) {
        return outlines.containsKey(ref);
    }

    /**
     * Divides the {@linkplain #readStored stored bytes} of an {@linkplain #isOutline outline}.
     *
     * @since 0.4.0
     */
    @SuppressWarnings("exports") // for the other packages of this module
    public OutlinedGroup outline(SectionRef ref, byte[] stored) {
        return new OutlinedGroup(
                stored,
                Objects.requireNonNull(outlines.get(ref)),
                image().orElseThrow().outlines());
    }

    /**
     * Returns the reader of the files of this part's {@link #image}, which it must have.
     *
     * @since 0.4.0
     */
    @SuppressWarnings("exports") // for the other packages of this module
    public ImageReader rows() {
        return Objects.requireNonNull(imageReader);
    }

    /** Returns about how many bytes {@link #read} returns for a section. */
    public long lengthOf(SectionRef ref) {
        var outline = outlines.get(ref);
        return ref.length() + (outline == null ? 0 : outline.rowBytes());
    }

    /** Continues with the bytes of a successful read, turning a {@link CodecException} into a failed outcome. */
    private static <T> Promise<T> thenParse(Promise<byte[]> read, Function<byte[], Promise<T>> next) {
        return read.andThen(bytes -> {
            try {
                return next.apply(bytes);
            } catch (CodecException e) {
                return Promise.of(
                        new Outcome.Failed<>(new RpcError(SnapshotStore.DAMAGED, String.valueOf(e.getMessage()))));
            }
        });
    }

    /**
     * Returns the index: all sections, in the order in which they were written. An entry that follows another for the
     * same {@link Section} is incremental, and holds only the keys that have changed since.
     */
    public List<SectionRef> sections() {
        return index;
    }

    /** Returns the location of a section's full version, without later changes, or empty if the part lacks it. */
    public Optional<SectionRef> find(Section section) {
        return Optional.ofNullable(sections.get(section));
    }

    /**
     * Reads a section from the object that contains it, which may belong to an older snapshot. Rows that are in the
     * files of a database are filled in, so the result does not depend on where the job has kept its state.
     *
     * @return a promise of the bytes. It fails with {@link SnapshotStore#DAMAGED} if they are corrupt, and with the
     *     store's error if the read fails.
     */
    public Promise<byte[]> read(SectionRef ref) {
        var outline = outlines.get(ref);
        return outline == null
                ? readStored(ref)
                : thenParse(
                        readStored(ref),
                        bytes -> Objects.requireNonNull(imageReader).expand(bytes, outline));
    }

    /** Like {@link #read}, but leaves an {@linkplain #isOutline outline} as it is. */
    public Promise<byte[]> readStored(SectionRef ref) {
        return thenParse(store.read(ref.object(), ref.offset(), ref.length()), bytes -> {
            if (PartFormat.crc(bytes, 0, bytes.length) != ref.crc()) {
                throw new CodecException(
                        ref.object(),
                        ref.offset(),
                        "checksum mismatch in the " + ref.length() + " bytes of operator \""
                                + ref.section().operator() + "\", group "
                                + ref.section().group());
            }
            return Promises.ok(bytes);
        });
    }
}
