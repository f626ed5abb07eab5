package dev.gyre.stream.files;

import dev.gyre.core.StorageException;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.SinkEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The folder and the prefix of an exactly-once file sink. */
public record OutputFolder(Path path, PartFileNames names, SinkFileSystem disk) {
    public OutputFolder {
        path = path.toAbsolutePath().normalize();
    }

    /**
     * Creates the folder if necessary, and refuses it if it has the output of another run. Only a job that starts from
     * nothing can tell: it has published no file yet, and would write the records in those that it finds again.
     */
    public void open(SinkEnvironment environment, boolean hasSubfolders) {
        disk.makeFolder(path);
        if (!environment.isFresh()) {
            return;
        }
        Predicate<String> isForeign =
                name -> names.isPart(name) || names.isPendingOfAnother(name, environment.clusterId());
        var found = SinkFileSystem.on(path, "listed", () -> find(path, isForeign, hasSubfolders));
        if (found.isPresent()) {
            throw new PermanentFailure(
                    environment.name(),
                    "cannot write to " + path + ", which has files from another run, such as "
                            + path.relativize(found.get()) + "; resume that run with its state, empty the folder"
                            + " including its hidden files, or use another folder or prefix");
        }
    }

    private Optional<Path> find(Path folder, Predicate<String> isWanted, boolean hasSubfolders) throws IOException {
        for (var name : disk.list(folder)) {
            var entry = folder.resolve(name);
            if (isWanted.test(name)) {
                return Optional.of(entry);
            }
            if (hasSubfolders && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(entry)) {
                var found = find(entry, isWanted, true);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the failure for a write to a file in this folder. */
    public StorageException writeFailure(IOException cause) {
        return SinkFileSystem.failure(path, "written to", cause);
    }

    public Optional<String> place() {
        return Optional.of("files \"" + names.prefix() + "\" in " + path);
    }

    /** Returns the prefix, with which prepared files are named, but not the folder, which may be moved with them. */
    public Map<String, String> snapshotIdentity() {
        return Map.of("connector", "text files", "prefix", names.prefix());
    }
}
