package dev.gyre.stream.checkpoint;

import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.snapshot.SnapshotPartWriter;

/** A section that is being written for a {@linkplain IncrementalSnapshotIndex.Fold fold}: earlier changes, then new ones. */
final class FoldedSection {
    private final IncrementalSnapshotIndex.Fold fold;
    private final IncrementalSnapshotIndex index;
    private final SnapshotPartWriter writer;
    private final BytesOut out;
    private final int start;
    private final int startOfNew;

    /** Begins the section, and copies the earlier changes into it. */
    FoldedSection(IncrementalSnapshotIndex.Fold fold, IncrementalSnapshotIndex index, SnapshotPartWriter writer) {
        this.fold = fold;
        this.index = index;
        this.writer = writer;
        writer.refer(fold.referred());
        out = writer.beginChanges(fold.referred().getFirst().section());
        start = out.size();
        for (var copied : fold.copied()) {
            var bytes = index.bytesOf(copied);
            out.append(bytes, 0, bytes.length);
        }
        startOfNew = out.size();
    }

    /** Returns the buffer to which the new changes are appended. */
    BytesOut bytes() {
        return out;
    }

    /** Ends the section, and returns the size of the new changes. */
    int end() {
        int added = out.size() - startOfNew;
        var bytes = new byte[out.size() - start];
        out.buffer().get(start, bytes);
        index.folded(fold, writer.end(), bytes);
        return added;
    }
}
