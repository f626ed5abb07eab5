package dev.gyre.maelstrom.cli;

import dev.gyre.core.StorageException;
import dev.gyre.core.host.DirectoryStorage;
import dev.gyre.raft.RaftRecovery;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.storage.FolderFiles;
import dev.gyre.raft.storage.RaftLogReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code maelstrom raft-recover}: a new Raft group from the best log that is left. */
@Command(
        name = "raft-recover",
        description =
                "Begins a new Raft group with the best log that is left, when most nodes of a group are lost for good. Entries that only"
                        + " lost nodes had are lost. Without --accept-loss nothing is changed.",
        footer = {
            "",
            "Exit codes: 0 when the new group can be started, 1 when --accept-loss is missing, 254 when the command line is"
                    + " invalid or a folder cannot be used.",
            "",
            "Example: maelstrom raft-recover data/n1 data/n4 --accept-loss"
        })
final class RaftRecoverCommand extends Subcommand {
    @Parameters(
            paramLabel = "FOLDER",
            arity = "1..*",
            description = "The folders of all nodes that are left. None of them may run.")
    private List<Path> folders = List.of();

    @Option(names = "--group", paramLabel = "NAME", description = "The Raft group. Default: ${DEFAULT-VALUE}.")
    private String group = "raft";

    @Option(names = "--accept-loss", description = "Begin the new group, though entries may be lost.")
    private boolean acceptsLoss;

    /** What a node has. */
    private record Copy(Path folder, String owner, Position last) {}

    RaftRecoverCommand(Console console, Path store) {
        super(console, store);
    }

    @Override
    public Integer call() throws IOException {
        try {
            var copies = folders.stream().map(this::copy).toList();
            var best = copies.getFirst();
            for (var copy : copies) {
                console.print("%s: %s, up to entry %d of term %d"
                        .formatted(copy.folder, copy.owner, copy.last.index(), copy.last.term()));
                best = best.last.isAtLeastAsUpToDateAs(copy.last) ? best : copy;
            }
            console.print(
                    "The new group goes on from " + best.folder
                            + ". What was committed behind that is LOST, though clients were told that it is stored; what was not committed may be now.");
            if (!acceptsLoss) {
                console.print(
                        "Nothing was changed. If any of the lost nodes can come back, start it instead. If not, add --accept-loss");
                return ExitCode.INVALID;
            }
            begin(best);
            return ExitCode.VALID;
        } catch (StorageException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    private Copy copy(Path folder) {
        if (!Files.isDirectory(folder)) {
            throw new UsageError(folder + ": there is no such folder; name that of a node, such as data/n1");
        }
        try (var files = new FolderFiles(folder)) {
            if (!RaftLogReader.groups(files).contains(group)) {
                throw new UsageError(folder + " has no log of the group \"" + group + "\"; there are "
                        + RaftLogReader.groups(files));
            }
            var reader = new RaftLogReader(files, group);
            return new Copy(folder, reader.owner().orElse(group + "/" + folder.getFileName()), reader.last());
        }
    }

    private void begin(Copy best) throws IOException {
        var kept = best.folder.resolveSibling(best.folder.getFileName() + "-before-recovery");
        if (Files.exists(kept)) {
            throw new UsageError(kept + " is there already, from an earlier recovery: move it away first");
        }
        try (var files = new DirectoryStorage(best.folder, Runnable::run, Runnable::run)) {
            Files.createDirectory(kept);
            for (var name : files.list()) {
                Files.copy(best.folder.resolve(name), kept.resolve(name));
            }
            RaftRecovery.begin(files, group, best.owner, 1 + new SecureRandom().nextLong((1L << 53) - 1));
        }
        console.print(
                "Done; the files as they were are in " + kept
                        + ". Start this node as ever: it is the only member. Then start the others on empty folders, and take them in by a change of the members");
    }
}
