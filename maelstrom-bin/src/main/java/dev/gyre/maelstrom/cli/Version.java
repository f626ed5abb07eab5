package dev.gyre.maelstrom.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.IVersionProvider;

/** The version of the commands and of the libraries, which Maven writes into a resource. */
final class Version {
    private static final String RESOURCE = "version.txt";

    private Version() {}

    /** Returns the version, such as {@code 1.2.0}. */
    static String read() {
        try (var in = Version.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                throw new IllegalStateException("the workbench's jar lacks " + RESOURCE);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + RESOURCE + " from the workbench's jar", e);
        }
    }

    /** The output of {@code maelstrom --version}. */
    static final class OfWorkbench implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"Gyre workbench " + read()};
        }
    }

    /** The output of {@code job --version}. */
    static final class OfJob implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"Gyre " + read()};
        }
    }
}
