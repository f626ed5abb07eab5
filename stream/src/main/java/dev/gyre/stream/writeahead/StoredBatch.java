package dev.gyre.stream.writeahead;

import dev.gyre.stream.api.PermanentFailure;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The records that one writer has received between two snapshots, in the form in which snapshots store them.
 *
 * @param writer the {@linkplain Destination#writer name} of the writer that prepared the batch, under which the
 *     destination records its progress
 * @param number the position among that writer's batches, from 1 to {@link Integer#MAX_VALUE}; there may be gaps
 * @param target the {@linkplain Destination#target place} that the records were prepared for
 * @param layout the {@linkplain RecordBuffer#layout description} of the pieces
 * @param records the number of records; 0 if the batch has been written, and the snapshot only records that
 * @param pieces the records, as {@link RecordBuffer#take} returned them; the arrays must not be modified
 */
public record StoredBatch(
        String writer, long number, String target, List<String> layout, int records, List<byte[]> pieces) {
    /** The first element of a stored batch, which tells it from the committables of other sinks. */
    private static final String FORMAT = "write-ahead 1";

    /**
     * Creates a batch with unmodifiable copies of the lists.
     *
     * @throws IllegalArgumentException if {@code number} is out of range
     */
    public StoredBatch {
        if (number < 1 || number > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "the number of a batch must be from 1 to " + Integer.MAX_VALUE + ", but was " + number);
        }
        layout = List.copyOf(layout);
        pieces = List.copyOf(pieces);
    }

    /** Returns the size of the pieces in bytes. */
    public long bytes() {
        return pieces.stream().mapToLong(piece -> piece.length).sum();
    }

    /** Returns the committable that holds {@code batches}. It consists of types that every job can serialize. */
    public static Object toCommittable(Collection<StoredBatch> batches) {
        return batches.stream()
                .map(one -> List.of(FORMAT, one.writer, one.number, one.target, one.layout, one.records, one.pieces))
                .toList();
    }

    /**
     * Returns the batches in a committable.
     *
     * @param sink the name of the sink, for the exception
     * @param older converts an element of the committable that is not in this class's format; see
     *     {@link Destination#migrate}
     * @throws PermanentFailure if another kind of sink has prepared the committable
     */
    public static List<StoredBatch> ofCommittable(
            String sink, Object committable, Function<Object, Optional<StoredBatch>> older) {
        List<?> elements = committable instanceof List<?> list ? list : List.of(committable);
        return elements.stream()
                .map(element -> read(element)
                        .or(() -> older.apply(element))
                        .orElseThrow(() -> new PermanentFailure(
                                sink,
                                "has output in the snapshot that another kind of sink has prepared. Resume with the"
                                        + " original sink, or give this one a new name and call flow.dropState(\""
                                        + sink + "\")")))
                .toList();
    }

    private static Optional<StoredBatch> read(Object element) {
        if (element instanceof List<?> parts
                && parts.size() == 7
                && FORMAT.equals(parts.get(0))
                && parts.get(1) instanceof String writer
                && parts.get(2) instanceof Long number
                && parts.get(3) instanceof String target
                && parts.get(4) instanceof List<?> layout
                && parts.get(5) instanceof Integer records
                && parts.get(6) instanceof List<?> pieces) {
            return Optional.of(new StoredBatch(
                    writer,
                    number,
                    target,
                    layout.stream().map(String.class::cast).toList(),
                    records,
                    pieces.stream().map(byte[].class::cast).toList()));
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return "batch " + number + " of " + writer + " with " + records + " records for " + target;
    }
}
