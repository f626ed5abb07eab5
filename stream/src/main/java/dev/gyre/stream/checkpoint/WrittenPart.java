package dev.gyre.stream.checkpoint;

import dev.gyre.stream.snapshot.Section;
import dev.gyre.stream.snapshot.SectionRef;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A finished part, as far as the worker's next part is compared with it.
 *
 * @param older the objects of earlier snapshots that it refers to
 * @param keyGroups the beginning of its index. The outlines of state on disk are identified by their positions there
 * @param others its sections that belong to no key group
 */
record WrittenPart(
        String object, long size, List<String> older, List<SectionRef> keyGroups, Map<Section, Other> others) {
    /**
     * A section with the hash of its bytes, which is empty if it has not been computed.
     *
     * @param chain the whole section, or its base and a delta
     * @param base present if the next version may be a delta
     */
    record Other(List<SectionRef> chain, int length, String hash, Optional<Base> base) {}

    /**
     * The bytes of the first section of a chain.
     *
     * @param objectBytes the size of the object that has them, which a reference keeps in the store
     * @param budget the bytes that further deltas may take together before the section is written whole again
     */
    record Base(DeltaBase bytes, long objectBytes, long budget) {}
}
