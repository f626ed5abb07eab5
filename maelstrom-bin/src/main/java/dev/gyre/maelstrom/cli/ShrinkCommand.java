package dev.gyre.maelstrom.cli;

import dev.gyre.maelstrom.store.RunArguments;
import dev.gyre.maelstrom.store.UnreadableFile;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code maelstrom shrink}: reduces a failing simulated run to a small one that fails in the same way. */
@Command(
        name = "shrink",
        description = "Reduces a failing simulated run: removes faults, then operations, nodes and time, as"
                + " long as the run fails for the same reason. Prints the steps that lead to the failure.",
        footer = {
            "",
            "The result is stored in the run's subfolder \"shrunk\". Its script.json lists the faults"
                    + " and operations; you can edit it and run it with maelstrom replay. Exit codes are the"
                    + " same as for maelstrom test.",
            "",
            "Example: maelstrom shrink store/lin-kv/latest"
        })
final class ShrinkCommand extends Subcommand {
    @Parameters(arity = "0..1", paramLabel = "FOLDER", description = "The folder of the run. Default: store/latest.")
    private @Nullable Path given;

    @Mixin
    private final ShrinkFlags shrinking = new ShrinkFlags();

    ShrinkCommand(Console console, Path store) {
        super(console, store);
    }

    @Override
    public Integer call() throws IOException, InterruptedException, UnreadableFile {
        var folder = runFolder(given);
        var arguments = RunArguments.read(folder);
        if (!arguments.command().equals("simulate")) {
            throw new UsageError(folder + " is a run of " + arguments.command()
                    + ", which cannot be repeated exactly; reproduce the failure with maelstrom"
                    + " simulate, and shrink that run");
        }
        ReplayFlagsCodec.releaseNotice(arguments, folder).ifPresent(console::print);
        var simulate = new SimulateCommand(console, store, arguments.nodeArguments());
        var parsed = ReplayFlagsCodec.parse(simulate, arguments, folder);
        return console.withProgress(() -> parsed.shrink(folder, shrinking));
    }
}
