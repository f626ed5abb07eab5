package dev.gyre.examples.kv;

import dev.gyre.core.json.JsonRecords;
import dev.gyre.examples.kv.Copying.Copy;
import dev.gyre.examples.kv.Copying.CopyOk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.SortedMap;
import java.util.function.Function;

/** A file with all that the store had at one moment, as JSON. */
record BackupFile(Path file) {
    /**
     * Writes the file, whole or not at all.
     *
     * @param node asks one node, which makes the copy, for its parts
     */
    void write(Function<Copy, CopyOk> node) throws IOException {
        var folder = file.toAbsolutePath().getParent();
        var unfinished = Files.createTempFile(folder, file.getFileName() + ".", ".part"); // for its owner alone
        try (var to = Files.newOutputStream(unfinished)) {
            var part = node.apply(new Copy(0, 0));
            int written = part.bytes().length;
            to.write(part.bytes());
            while (written < part.size()) {
                part = node.apply(new Copy(part.copy(), written));
                to.write(part.bytes());
                written += part.bytes().length;
            }
        } catch (IOException | RuntimeException e) {
            Files.delete(unfinished);
            throw e;
        }
        Files.move(unfinished, file, StandardCopyOption.REPLACE_EXISTING);
    }

    /**
     * What the store had.
     *
     * @throws IllegalArgumentException when the file is no such copy
     */
    SortedMap<String, String> read() throws IOException {
        return JsonRecords.of(KvStore.class).decode(Files.readAllBytes(file)).values();
    }
}
