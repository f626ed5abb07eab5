package dev.gyre.stream.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Function;

/**
 * The settings of a {@link StagedParts}.
 *
 * @param stores opens the store with a given {@linkplain FileStore#url URL}, in which the sink has written before
 * @param prefix the start of the names of the files
 * @param suffix their end
 * @param conversionName identifies {@code conversion} in snapshots; empty if that copies the bytes
 */
public record StagedOutput(
        FileStore store,
        Function<String, FileStore> stores,
        String prefix,
        String suffix,
        String conversionName,
        Conversion conversion) {
    /** The folder of the hidden files. Query engines skip names that begin with an underscore. */
    static final String HIDDEN = "_gyre/";

    /** A function from the bytes that a writer has appended to those of the published file. */
    @FunctionalInterface
    public interface Conversion {
        void convert(InputStream staged, OutputStream file) throws IOException;
    }

    /** Returns the beginning of the names of the sink's hidden files, which the generation of their writer follows. */
    String hiddenPrefix() {
        return HIDDEN + "." + prefix + "-";
    }
}
