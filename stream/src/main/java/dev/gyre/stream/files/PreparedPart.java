package dev.gyre.stream.files;

import dev.gyre.stream.io.FileSink;
import dev.gyre.stream.legacy.PreparedFile;
import java.nio.file.Path;
import java.util.List;

/**
 * A file of a {@link FileSink} as a snapshot records it.
 *
 * @param folder the sink's folder when the file was written
 * @param name the hidden name in the sink's folder
 * @param target the final path, relative to the sink's folder
 * @param length the number of bytes that the snapshot covers, or {@link #WHOLE} for a finished file whose absence means
 *     that it has been published
 * @param checksum the {@link RunningChecksum} of those bytes, which may be unknown
 */
record PreparedPart(Path folder, String name, String target, long length, long checksum) {
    static final long WHOLE = -1;

    PreparedPart whole() {
        return new PreparedPart(folder, name, target, WHOLE, RunningChecksum.UNKNOWN);
    }

    /** Returns the element of a committable, which consists of types that every job can serialize. */
    List<Object> stored() {
        return List.of(folder.toString(), name, target, length, checksum);
    }

    /** Parses a committable of a {@link FolderParts}. A {@link PreparedFile} is in the folder {@code current}. */
    static List<PreparedPart> parse(Object committable, Path current, PartFileNames names) {
        if (!(committable instanceof List<?> elements)) {
            throw foreign(committable, names);
        }
        return elements.stream()
                .map(element -> switch (element) {
                    case List<?> fields
                    when (fields.size() == 4 || (fields.size() == 5 && fields.getLast() instanceof Long))
                            && fields.get(0) instanceof String folder
                            && fields.get(1) instanceof String name
                            && names.isPending(name)
                            && fields.get(2) instanceof String target
                            && fields.get(3) instanceof Long length ->
                        new PreparedPart(
                                Path.of(folder),
                                name,
                                target,
                                length,
                                fields.size() == 5 ? (Long) fields.getLast() : RunningChecksum.UNKNOWN);
                    default ->
                        PreparedFile.parse(element, names.prefix())
                                .map(file -> new PreparedPart(
                                        current,
                                        file.name(),
                                        names.part(file.snapshot(), file.worker()),
                                        WHOLE,
                                        RunningChecksum.UNKNOWN))
                                .orElseThrow(() -> foreign(committable, names));
                })
                .toList();
    }

    private static IllegalArgumentException foreign(Object committable, PartFileNames names) {
        return new IllegalArgumentException("the snapshot contains " + committable
                + ", which was not prepared by the file sink with the prefix \"" + names.prefix()
                + "\"; resume the job with its previous sink and prefix");
    }
}
