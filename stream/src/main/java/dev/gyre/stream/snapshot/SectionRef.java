package dev.gyre.stream.snapshot;

import dev.gyre.core.Internal;

/**
 * Internal. The location of a section's bytes, as listed in the index of a {@link SnapshotPart}.
 *
 * @param section the section that the bytes belong to
 * @param object the name of the object that contains them: the part itself, or an older one if they are unchanged
 * @param offset the offset of the bytes in that object
 * @param length the number of bytes
 * @param crc the CRC-32C checksum of the bytes
 * @hidden
 */
@Internal
public record SectionRef(Section section, String object, long offset, int length, int crc) {}
