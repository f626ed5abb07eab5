package dev.gyre.stream.io;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The folder and the prefix of an exactly-once file sink.
 *
 * <p>A job that writes there leaves an empty hidden file that is named after its cluster id. A job that finds output
 * but not its own file has started without the state that belongs to this output, and would write the records again.
 */
record OutputFolder(Path path, PartFileNames names, SinkFileSystem disk) {
    OutputFolder {
        path = path.toAbsolutePath().normalize();
    }

    /** Creates the folder if necessary and claims it for the job, unless it has the output of another run. */
    void claim(Sink.Context context, SinkEnvironment environment, boolean hasSubfolders) {
        SinkFileSystem.makeFolder(path);
        var claim = environment.clusterId().map(id -> path.resolve(names.claim(id)));
        if (claim.isEmpty() || Files.exists(claim.get())) {
            return;
        }
        SinkFileSystem.change(claim.get(), "created", () -> {
            var output =
                    continuesOutput(context, environment) ? Optional.<Path>empty() : findOutput(path, hasSubfolders);
            // Another worker of this job may have claimed the folder and written to it meanwhile.
            if (output.isPresent() && !Files.exists(claim.get())) {
                throw new PermanentFailure(
                        environment.name(),
                        "cannot write to " + path + ", which has files from another run, such as "
                                + path.relativize(output.get()) + "; resume that run with its state, empty the folder"
                                + " including its hidden files, or use another folder or prefix");
            }
            disk.append(claim.get()).close();
            disk.forceFolder(path);
        });
    }

    /** Returns whether the job starts from a savepoint, or resumes in a folder that no job has claimed. */
    private boolean continuesOutput(Sink.Context context, SinkEnvironment environment) throws IOException {
        return environment.isFromSavepoint()
                || (context.generation() > 1 && disk.list(path).stream().noneMatch(names::isClaim));
    }

    private Optional<Path> findOutput(Path folder, boolean hasSubfolders) throws IOException {
        for (var name : disk.list(folder)) {
            var entry = folder.resolve(name);
            if (names.isPart(name) || names.isPending(name)) {
                return Optional.of(entry);
            }
            if (hasSubfolders && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(entry)) {
                var found = findOutput(entry, true);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    Optional<String> place() {
        return Optional.of("files \"" + names.prefix() + "\" in " + path);
    }

    /** Returns the prefix, with which prepared files are named, but not the folder, which may be moved with them. */
    Map<String, String> snapshotIdentity() {
        return Map.of("connector", "text files", "prefix", names.prefix());
    }
}
