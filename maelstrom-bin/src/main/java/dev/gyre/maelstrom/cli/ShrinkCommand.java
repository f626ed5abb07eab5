package dev.gyre.maelstrom.cli;

import dev.gyre.maelstrom.store.RunArguments;
import dev.gyre.maelstrom.store.UnreadableFile;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code maelstrom shrink}: makes a failing run smaller. */
@Command(
        name = "shrink",
        description =
                "Makes a failing run of simulate smaller: takes away faults, then operations, then nodes and time,"
                        + " as long as it fails for the same reason. Prints what is left, with the messages that matter.",
        footer = {
            "",
            "The smallest run is stored in the folder \"shrunk\" within that of the run. Its script.json lists all faults"
                    + " and operations; maelstrom replay runs it again, also if you have changed it. Exit codes are those of"
                    + " test.",
            "",
            "Example: maelstrom shrink store/lin-kv/latest"
        })
final class ShrinkCommand extends Subcommand {
    @Parameters(arity = "0..1", paramLabel = "FOLDER", description = "The folder of the run. Default: store/latest.")
    private @Nullable Path given;

    ShrinkCommand(Console console, Path store) {
        super(console, store);
    }

    @Override
    public Integer call() throws IOException, InterruptedException, UnreadableFile {
        var folder = runFolder(given);
        var arguments = RunArguments.read(folder);
        if (!arguments.command().equals("simulate")) {
            throw new UsageError(
                    folder + " is a run of " + arguments.command()
                            + ", which cannot be repeated exactly; find the fault with maelstrom simulate, and shrink that run");
        }
        var simulate = new SimulateCommand(console, store, arguments.nodeArguments());
        return ReplayFlagsCodec.parse(simulate, arguments, folder).shrink(folder);
    }
}
