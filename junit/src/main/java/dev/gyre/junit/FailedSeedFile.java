package dev.gyre.junit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * The seed with which a test has failed, in a file of its own.
 *
 * @param file holds the seed as a line; there is none if the test has not failed
 */
record FailedSeedFile(Path file) {
    /** File systems allow 255 bytes, and a hash follows. */
    private static final int NAME_MAX = 120;

    /** That of a test. Its name may hold any character, so the file's is made of those that all file systems take, and a hash. */
    static FailedSeedFile of(String test) {
        var plain = test.replaceAll("[^A-Za-z0-9_.-]", "_");
        var end = plain.substring(Math.max(0, plain.length() - NAME_MAX));
        return new FailedSeedFile(
                Path.of(SimulationExtension.FOLDER, end + "-" + Integer.toHexString(test.hashCode())));
    }

    OptionalLong read() throws IOException {
        try {
            return OptionalLong.of(Long.parseLong(Files.readString(file).strip()));
        } catch (NoSuchFileException e) {
            return OptionalLong.empty();
        } catch (NumberFormatException e) {
            throw new IOException(file.toAbsolutePath() + " does not hold a seed; delete it", e);
        }
    }

    void write(long seed) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.writeString(file, seed + "\n");
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }
}
