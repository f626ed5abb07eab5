package dev.gyre.stream.checkpoint;

import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SnapshotPartWriter;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The sections of a part that belong to no key group, such as positions and prepared output. They are held back until
 * the part is finished, because those that the previous part has need not be written.
 *
 * <p>Large positions, such as the names of all files that a source has read, are written as a {@linkplain DeltaBase delta}
 * against the last whole version. That is replaced when its deltas have cost as much as it does.
 */
final class UnkeyedSections {
    /** A larger section is hashed only if it has kept its length, which the output of a busy sink rarely does. */
    private static final int ALWAYS_HASHED_BYTES = 256 << 10;

    /** Smaller positions are not worth a further object, which a restore has to read. */
    private static final int MIN_BASE_BYTES = 16 << 10;

    /** An object that has nothing else of use is kept for a base only if it is at most so many times as large. */
    private static final int MAX_OBJECT_BYTES_PER_BASE = 4;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Content(byte[] bytes, String hash, Optional<WrittenPart.Other> stored, boolean mayBeDelta) {}

    private final Map<Section, WrittenPart.Other> previous;
    private final LinkedHashMap<Section, Content> sections = new LinkedHashMap<>();

    UnkeyedSections(Map<Section, WrittenPart.Other> previous) {
        this.previous = previous;
    }

    void add(Section section, byte[] bytes) {
        add(section, bytes, false);
    }

    void addPositions(Section section, byte[] bytes) {
        add(section, bytes, bytes.length >= MIN_BASE_BYTES);
    }

    private void add(Section section, byte[] bytes, boolean mayBeDelta) {
        var similar = Optional.ofNullable(previous.get(section)).filter(other -> other.length() == bytes.length);
        var hash = similar.isPresent() || bytes.length <= ALWAYS_HASHED_BYTES ? hash(bytes) : "";
        var stored = similar.filter(other -> other.hash().equals(hash));
        sections.put(section, new Content(bytes, hash, stored, mayBeDelta));
    }

    private static String hash(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }

    /** Adds a section of the previous part, if that has it. The sections must then be written with references. */
    void keep(Section section) {
        var other = previous.get(section);
        if (other != null) {
            sections.put(section, new Content(new byte[0], other.hash(), Optional.of(other), false));
        }
    }

    /** Returns whether the previous part has the same sections, with the same bytes except in those that may differ. */
    boolean areAsBefore(Predicate<Section> mayDiffer) {
        return sections.keySet().equals(previous.keySet())
                && sections.entrySet().stream()
                        .allMatch(each -> each.getValue().stored.isPresent() || mayDiffer.test(each.getKey()));
    }

    /**
     * Moves the sections into a part, and returns where they are.
     *
     * @param withReferences whether to refer to all sections that are unchanged
     * @param isUsable returns whether an object of the previous part may serve as a base
     */
    Map<Section, WrittenPart.Other> writeTo(
            SnapshotPartWriter part, boolean withReferences, Predicate<String> isUsable) {
        var written = new LinkedHashMap<Section, WrittenPart.Other>();
        for (var next = sections.pollFirstEntry(); next != null; next = sections.pollFirstEntry()) {
            var section = next.getKey();
            var content = next.getValue();
            if (withReferences && content.stored.isPresent()) {
                part.refer(content.stored.get().chain());
                written.put(section, content.stored.get());
            } else {
                written.put(
                        section,
                        writeDelta(section, content, part, isUsable)
                                .orElseGet(() -> writeWhole(section, content, part)));
            }
        }
        return written;
    }

    private static WrittenPart.Other writeWhole(Section section, Content content, SnapshotPartWriter part) {
        int length = content.bytes.length;
        part.begin(section).append(content.bytes, 0, length);
        var ref = part.end();
        var base = content.mayBeDelta ? new WrittenPart.Base(new DeltaBase(content.bytes), part.size(), length) : null;
        return new WrittenPart.Other(List.of(ref), length, content.hash, Optional.ofNullable(base));
    }

    private Optional<WrittenPart.Other> writeDelta(
            Section section, Content content, SnapshotPartWriter part, Predicate<String> isUsable) {
        var before = previous.get(section);
        if (!content.mayBeDelta || before == null || before.base().isEmpty()) {
            return Optional.empty();
        }
        var base = before.base().get();
        var whole = before.chain().getFirst();
        var older = part.olderObjects();
        boolean isWorthKeeping = older.size() < SnapshotPart.OLDER_MAX
                && base.objectBytes() <= (long) MAX_OBJECT_BYTES_PER_BASE * whole.length();
        if (!isUsable.test(whole.object()) || !(older.contains(whole.object()) || isWorthKeeping)) {
            return Optional.empty();
        }
        if (base.bytes().isEqualTo(content.bytes)) {
            part.refer(whole);
            return Optional.of(
                    new WrittenPart.Other(List.of(whole), content.bytes.length, content.hash, before.base()));
        }
        return base.bytes()
                .deltaTo(content.bytes, Math.min(base.budget(), content.bytes.length / 2))
                .map(delta -> {
                    part.refer(whole);
                    part.beginChanges(section).append(delta, 0, delta.length);
                    var rest = new WrittenPart.Base(base.bytes(), base.objectBytes(), base.budget() - delta.length);
                    return new WrittenPart.Other(
                            List.of(whole, part.end()), content.bytes.length, content.hash, Optional.of(rest));
                });
    }

    void remove(Section section) {
        sections.remove(section);
    }

    void clear() {
        sections.clear();
    }
}
