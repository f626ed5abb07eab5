package dev.gyre.testsupport;

import java.nio.file.Files;
import java.nio.file.Path;

/** The copy of the repository in which the tests run. */
public final class Checkout {
    private Checkout() {}

    /** Returns the absolute path of the top folder, which is the working directory or one of its ancestors. */
    public static Path root() {
        var start = Path.of("").toAbsolutePath();
        for (var folder = start; folder != null; folder = folder.getParent()) {
            if (Files.isDirectory(folder.resolve("test-support")) && Files.exists(folder.resolve("pom.xml"))) {
                return folder;
            }
        }
        throw new IllegalStateException("tests must run inside a checkout of Gyre, but run in " + start);
    }
}
