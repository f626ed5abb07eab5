package dev.gyre.stream.files;

import dev.gyre.stream.api.PermanentFailure;
import java.util.List;

/**
 * A file of a {@link StagedParts} as a snapshot records it.
 *
 * @param url the {@linkplain FileStore#url store} that it belongs in
 * @param writer the name of the writer that has prepared it, with which the names of its hidden files begin
 * @param number its position among the files that the writer publishes, from 1
 * @param id the beginning of the names of its chunks
 * @param target its final name
 * @param conversion the name of the conversion that its bytes need, or an empty string
 * @param chunks its bytes in order: a {@code Long} for the length of a stored chunk, a {@link Packs.Range}, or a {@code byte[]} for
 *     bytes that may not be stored. Empty if the file has been published, and the snapshot only records that
 */
record StagedFile(
        String url, String writer, long number, String id, String target, String conversion, List<Object> chunks) {
    private static final String FORMAT = "staged file 1";

    static String chunkName(String id, int index) {
        return id + index + ".chunk";
    }

    boolean isPublished() {
        return chunks.isEmpty();
    }

    StagedFile published() {
        return new StagedFile(url, writer, number, id, target, conversion, List.of());
    }

    /** Returns the element of a committable, which consists of types that every job can serialize. */
    List<Object> stored() {
        return List.of(FORMAT, url, writer, number, id, target, conversion, chunks);
    }

    /** Returns the files in a committable of the sink with the given name. */
    static List<StagedFile> parse(String sink, Object committable) {
        List<?> elements = committable instanceof List<?> list ? list : List.of(committable);
        return elements.stream().map(element -> parseOne(sink, element)).toList();
    }

    private static StagedFile parseOne(String sink, Object element) {
        if (element instanceof List<?> fields
                && fields.size() == 8
                && FORMAT.equals(fields.get(0))
                && fields.get(1) instanceof String url
                && fields.get(2) instanceof String writer
                && fields.get(3) instanceof Long number
                && fields.get(4) instanceof String id
                && fields.get(5) instanceof String target
                && fields.get(6) instanceof String conversion
                && fields.get(7) instanceof List<?> chunks) {
            return new StagedFile(url, writer, number, id, target, conversion, List.copyOf(chunks));
        }
        throw new PermanentFailure(
                sink,
                "has output in the snapshot that another kind of sink has prepared. Resume with the original sink,"
                        + " or give this one a new name and call flow.dropState(\"" + sink + "\")");
    }
}
