package dev.gyre.testsupport.search;

import dev.gyre.testsupport.Checkout;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A Maven module whose tests have been compiled.
 *
 * @param name the module's folder, relative to the checkout
 * @param classPath the class path of its tests
 */
record TestModule(String name, String classPath) {
    /** Reads the class path that {@code .ci/search} has had Maven write. */
    static TestModule read(String name) throws IOException {
        var target = Checkout.root().resolve(name).resolve("target");
        return new TestModule(
                name,
                String.join(
                        File.pathSeparator,
                        target.resolve("test-classes").toString(),
                        target.resolve("classes").toString(),
                        Files.readString(target.resolve("search.classpath")).strip()));
    }

    Path folder() {
        return Checkout.root().resolve(name);
    }
}
