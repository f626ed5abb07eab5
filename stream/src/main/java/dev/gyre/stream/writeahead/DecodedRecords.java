package dev.gyre.stream.writeahead;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;

/** The records of a batch, of which only one piece at a time is decoded: as objects they are many times as large. */
final class DecodedRecords<R> extends AbstractList<R> {
    private final StoredBatch batch;
    private final Destination<R> destination;
    /** The index of the first record of each piece, as far as the pieces before it have been decoded. */
    private final int[] starts;

    private int piece = -1;
    private int start;
    private List<R> decoded = List.of();

    DecodedRecords(StoredBatch batch, Destination<R> destination) {
        this.batch = batch;
        this.destination = destination;
        this.starts = new int[batch.pieces().size()];
    }

    @Override
    public R get(int index) {
        Objects.checkIndex(index, size());
        if (index < start) {
            int earlier = piece;
            while (starts[earlier] > index) {
                earlier--;
            }
            decode(earlier, starts[earlier]);
        }
        while (index >= start + decoded.size()) {
            decode(piece + 1, start + decoded.size());
        }
        return decoded.get(index - start);
    }

    private void decode(int next, int firstRecord) {
        if (next == starts.length) {
            throw new IllegalStateException(batch + " has only " + firstRecord + " records when it is decoded");
        }
        piece = next;
        start = firstRecord;
        starts[next] = firstRecord;
        decoded = destination.decode(batch, batch.pieces().get(next));
        if (next == starts.length - 1 && start + decoded.size() > size()) {
            throw new IllegalStateException(batch + " has " + (start + decoded.size()) + " records when it is decoded");
        }
    }

    @Override
    public int size() {
        return batch.records();
    }
}
