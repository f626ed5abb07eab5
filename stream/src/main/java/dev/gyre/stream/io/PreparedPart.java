package dev.gyre.stream.io;

import java.util.List;

/**
 * A file of a {@link FileSink} as a snapshot records it.
 *
 * @param name the hidden name in the sink's folder
 * @param target the final path, relative to the sink's folder
 * @param length the number of bytes that the snapshot covers, or {@link #WHOLE} if nothing is appended to the file
 */
record PreparedPart(String name, String target, long length) {
    static final long WHOLE = -1;

    /** Returns the element of a committable, which consists of types that every job can serialize. */
    List<Object> stored() {
        return List.of(name, target, length);
    }

    /** Parses a committable of a {@link RollingWriter} or of a {@link PartFileWriter}. */
    static List<PreparedPart> parse(Object committable, PartFileNames names) {
        if (!(committable instanceof List<?> elements)) {
            throw foreign(committable, names);
        }
        return elements.stream()
                .map(element -> switch (element) {
                    case String name when names.isPrepared(name) -> new PreparedPart(name, names.part(name), WHOLE);
                    case List<?> fields
                    when fields.size() == 3
                            && fields.get(0) instanceof String name
                            && names.isPending(name)
                            && fields.get(1) instanceof String target
                            && fields.get(2) instanceof Long length -> new PreparedPart(name, target, length);
                    default -> throw foreign(committable, names);
                })
                .toList();
    }

    private static IllegalArgumentException foreign(Object committable, PartFileNames names) {
        return new IllegalArgumentException("the snapshot contains " + committable
                + ", which was not prepared by the file sink with the prefix \"" + names.prefix()
                + "\"; resume the job with its previous sink and prefix");
    }
}
