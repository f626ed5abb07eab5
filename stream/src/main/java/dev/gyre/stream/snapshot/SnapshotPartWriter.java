package dev.gyre.stream.snapshot;

import dev.gyre.core.Internal;
import dev.gyre.core.Storage;
import dev.gyre.stream.codec.BytesOut;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Internal. Builds the object that one worker writes for one snapshot, which a {@link SnapshotPart} reads.
 *
 * <p>Sections are written one at a time, between {@link #begin} and {@link #end}, and the worker may process records in
 * between. An unchanged section is only {@linkplain #refer(SectionRef) referred to}. The bytes are kept in slices that
 * are never concatenated, and that can be {@linkplain #takeFull handed to the store} early. This class is not
 * thread-safe.
 *
 * @hidden
 */
@Internal
public final class SnapshotPartWriter {
    /**
     * The size at which a slice is cut, after the current section. Small enough not to be a humongous object for G1.
     */
    private static final int SLICE = 1 << 17;

    private static final int FIRST_SLICE = 1 << 12;

    /** The buffer of a larger slice is given away, so that the heap need not hold a large key group twice. */
    private static final int MAX_COPIED = 4 << 20;

    private final String object;
    private final List<ByteBuffer> slices = new ArrayList<>();
    private final List<SectionRef> sections = new ArrayList<>();
    /**
     * For each operator, the key groups that have a section, offset by one. A bit is cheaper than hashing a Section.
     */
    private final Map<String, BitSet> present = new HashMap<>();

    /** The current slice. The buffer is reused, so it grows only once and stays in the CPU cache. */
    private BytesOut slice = new BytesOut(FIRST_SLICE, BytesOut.MAX_BYTES);

    private long ended;
    private @Nullable Section open;
    private int openAt;
    private boolean isFinished;

    /**
     * Creates a writer for an object without sections.
     *
     * @param object the name under which the object will be stored
     * @throws IllegalArgumentException if the name does not match {@link Storage#NAME_PATTERN}
     */
    public SnapshotPartWriter(String object) {
        this.object = Storage.checkName(object);
    }

    /**
     * Begins a section.
     *
     * @return the buffer to which the section's bytes must be appended; valid until {@link #end}
     * @throws IllegalStateException if a section is open, or the object is finished
     * @throws IllegalArgumentException if the object already has this section
     */
    public BytesOut begin(Section section) {
        addNew(section);
        open = section;
        openAt = slice.size();
        return slice;
    }

    /**
     * Begins an incremental section, which holds the changes to the section that was {@linkplain #refer(List) referred
     * to} last.
     *
     * @return the buffer to which the changes must be appended; valid until {@link #end}
     * @throws IllegalStateException if a section is open, or the object is finished
     * @throws IllegalArgumentException if the last entry of the index is not {@code section}
     */
    public BytesOut beginChanges(Section section) {
        checkReady();
        if (sections.isEmpty() || !sections.getLast().section().equals(section)) {
            throw new IllegalArgumentException(
                    object + " cannot hold changes of " + section + " unless they directly follow that section");
        }
        open = section;
        openAt = slice.size();
        return slice;
    }

    private void checkReady() {
        if (open != null || isFinished) {
            throw new IllegalStateException(open == null ? object + " is finished" : open + " has not been ended");
        }
    }

    private void addNew(Section section) {
        checkReady();
        var groups = present.computeIfAbsent(section.operator(), first -> new BitSet());
        if (groups.get(section.group() + 1)) {
            throw new IllegalArgumentException(object + " has a " + section + " already");
        }
        groups.set(section.group() + 1);
    }

    /**
     * Ends the open section.
     *
     * @return its location, to which a later snapshot can refer while the section is unchanged
     * @throws IllegalStateException if no section is open
     */
    public SectionRef end() {
        var section = open;
        if (section == null) {
            throw new IllegalStateException("no section is open");
        }
        int length = slice.size() - openAt;
        var ref = new SectionRef(section, object, ended + openAt, length, slice.crc32c(openAt));
        sections.add(ref);
        open = null;
        if (slice.size() >= SLICE) {
            cut();
        }
        return ref;
    }

    private void cut() {
        ended += slice.size();
        if (slice.size() > MAX_COPIED) {
            slices.add(slice.buffer());
            slice = new BytesOut(FIRST_SLICE, BytesOut.MAX_BYTES);
        } else {
            slices.add(ByteBuffer.wrap(slice.toBytes()).asReadOnlyBuffer());
            slice.clear();
        }
    }

    /**
     * Adds a reference to an unchanged section of an older object. That object must then be kept as long as this one.
     *
     * @throws IllegalStateException if a section is open, or the object is finished
     * @throws IllegalArgumentException if the object already has this section
     */
    public void refer(SectionRef older) {
        addNew(older.section());
        sections.add(older);
    }

    /**
     * Adds references to a section and its incremental changes, as {@link #refer(SectionRef)} does for one.
     *
     * @param chain the entries of one section, oldest first; if it is empty, nothing is added
     */
    public void refer(List<SectionRef> chain) {
        if (!chain.isEmpty()) {
            addNew(chain.getFirst().section());
            sections.addAll(chain);
        }
    }

    /** Returns whether {@link #takeFull} would return any slices. */
    public boolean hasFull() {
        return !slices.isEmpty();
    }

    /**
     * Removes and returns the slices that are complete, in order, so that a store can write them while later sections
     * are being produced.
     */
    public List<ByteBuffer> takeFull() {
        var full = List.copyOf(slices);
        slices.clear();
        return full;
    }

    /** Returns the number of bytes written so far, including taken slices and, once finished, the index and footer. */
    public long size() {
        return ended + slice.size();
    }

    /** Returns the number of entries in the index so far. */
    public int sectionCount() {
        return sections.size();
    }

    /** Returns the entries of the index so far, in order. */
    public List<SectionRef> sections() {
        return List.copyOf(sections);
    }

    /**
     * Returns the other objects that the index refers to so far, in ascending order.
     *
     * @since 0.4.0
     */
    public List<String> olderObjects() {
        return sections.stream()
                .map(SectionRef::object)
                .filter(name -> !name.equals(object))
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Finishes the object by appending its index and footer.
     *
     * @return the remaining bytes in order, without the slices that {@link #takeFull} has returned
     * @throws IllegalStateException if a section is open, or the object is already finished
     */
    public List<ByteBuffer> finish() {
        checkReady();
        isFinished = true;
        if (slice.size() > 0) {
            cut();
        }
        slice = new BytesOut(0, 0); // release the buffer
        var index = new BytesOut();
        PartFormat.write(index, object, sections, ended);
        slices.add(index.buffer());
        ended += index.size();
        return takeFull(); // the writer must not retain the bytes
    }
}
