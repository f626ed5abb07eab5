package dev.gyre.raft;

import dev.gyre.testsupport.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * A bug to plant by replacing {@code code}, which must occur exactly once in {@code file}, with {@code bug}.
 *
 * @param file the path under {@code dev/gyre/raft}, without the extension
 */
public record Mutant(String name, String file, String code, String bug) {
    Path path() {
        return Checkout.root().resolve("raft/src/main/java/dev/gyre/raft").resolve(file + ".java");
    }

    /**
     * Returns the text of the file with the bug in it.
     *
     * @throws AssertionError if the code does not occur exactly once
     */
    String mutatedSource() throws IOException {
        var source = Files.readString(path());
        int count = source.split(Pattern.quote(code), -1).length - 1;
        if (count != 1) {
            throw new AssertionError("mutant \"" + name + "\": its code occurs " + count + " times in " + file
                    + ", but must occur once; update the quotation");
        }
        return source.replace(code, bug);
    }

    @Override
    public String toString() {
        return name;
    }
}
