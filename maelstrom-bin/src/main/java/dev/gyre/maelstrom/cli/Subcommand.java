package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.Validity;
import dev.gyre.maelstrom.store.StoreFolder;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.workloads.result.Results;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** A command of the workbench. It returns an {@link ExitCode}, or throws a {@link UsageError} or an {@link UnreadableFile}. */
@Command(sortOptions = false, mixinStandardHelpOptions = true)
abstract class Subcommand implements Callable<Integer> {
    final Console console;
    final Path store;

    Subcommand(Console console, Path store) {
        this.console = console;
        this.store = store;
    }

    /** Creates the folder of a new run. */
    static StoreFolder newRunFolder(Path store, String workload) {
        try {
            return StoreFolder.create(store, workload, ZonedDateTime.now(ZoneId.systemDefault()));
        } catch (IOException e) {
            throw new UsageError("cannot write the results to " + store.toAbsolutePath() + ": " + e
                    + "; run this command in a folder that you may write");
        }
    }

    /** Returns the folder of a run, by default the latest. Links are resolved, because the next run moves them. */
    Path runFolder(@Nullable Path given) throws IOException {
        var link = given == null ? store.resolve("latest") : given;
        return Files.exists(link) ? link.toRealPath() : link;
    }

    /** Prints results, and returns their exit code. */
    int conclude(Results results) {
        console.print(ResultsFormatter.text(results));
        return ExitCode.of(results.validity());
    }

    /** Prints a verdict, and returns its exit code. */
    int conclude(Validity validity) {
        console.print(ResultsFormatter.verdict(validity));
        return ExitCode.of(validity);
    }
}
