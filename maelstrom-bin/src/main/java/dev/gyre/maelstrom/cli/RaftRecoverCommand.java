package dev.gyre.maelstrom.cli;

import dev.gyre.core.StorageException;
import dev.gyre.core.host.DirectoryStorage;
import dev.gyre.raft.catalogue.Catalogue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code maelstrom raft-recover}: continues each Raft group from its most up-to-date surviving log. */
@Command(
        name = "raft-recover",
        description = "Continues each Raft group from its most up-to-date surviving log, after a majority of the"
                + " nodes has been lost permanently. Entries that only the lost nodes had are lost. Changes"
                + " nothing unless --accept-loss is given.",
        footer = {
            "",
            "Exit codes: 0 the groups can be started; 1 --accept-loss is missing; 254 invalid"
                    + " arguments, a folder cannot be used, or a group has no usable log.",
            "",
            "Example: maelstrom raft-recover data/n1 data/n4 --accept-loss"
        })
final class RaftRecoverCommand extends Subcommand {
    /** More groups than this are summarized. */
    private static final int NAMES_MAX = 10;

    /** So many groups take a few seconds. */
    private static final int GROUPS_PER_LINE = 200;

    @Parameters(
            paramLabel = "FOLDER",
            arity = "1..*",
            description = "The data folders of all surviving nodes. The nodes must be stopped.")
    private List<Path> folders = List.of();

    @Option(names = "--group", paramLabel = "NAME", description = "Recover only this group. Default: all groups.")
    private Optional<String> group = Optional.empty();

    @Option(names = "--accept-loss", description = "Recover the groups, even though committed entries may be lost.")
    private boolean acceptsLoss;

    @Option(names = "--list", description = "Print every log, however many groups there are.")
    private boolean listsLogs;

    RaftRecoverCommand(Console console, Path store) {
        super(console, store);
    }

    @Override
    public Integer call() throws IOException {
        try {
            var plan = new RecoveryPlan(folders, group);
            describe(plan);
            if (!acceptsLoss) {
                console.print(
                        "Nothing was changed. If a lost node can be brought back, start it instead. Otherwise, add --accept-loss");
                return ExitCode.INVALID;
            }
            carryOut(plan);
            if (!plan.lost().isEmpty()) {
                throw new UsageError(
                        "not recovered: " + summary(plan.lost()) + ". Create them anew, and restore their backups");
            }
            return ExitCode.VALID;
        } catch (StorageException e) {
            throw new UsageError(String.valueOf(e.getMessage()));
        }
    }

    private void describe(RecoveryPlan plan) {
        if (listsLogs || plan.copies().size() <= NAMES_MAX) {
            plan.copies().values().stream()
                    .flatMap(List::stream)
                    .forEach(copy -> console.print("%s: %s, up to entry %d of term %d"
                            .formatted(
                                    copy.folder(),
                                    copy.owner(),
                                    copy.last().index(),
                                    copy.last().term())));
        }
        plan.damages().forEach((log, damage) -> console.print("The log of " + log + " cannot be used: " + damage));
        plan.chosen()
                .forEach((folder, copies) -> console.print("To continue from " + folder + ": "
                        + summary(copies.stream().map(RecoveryPlan.Copy::group).toList())));
        if (!plan.lost().isEmpty()) {
            console.print("Without a usable log: " + summary(plan.lost()));
        }
        console.print("Entries committed after the end of a chosen log are LOST, even if they were acknowledged to"
                + " clients. Uncommitted entries in that log may become committed.");
    }

    private static String summary(List<String> groups) {
        return groups.size()
                + (groups.size() == 1 ? " group (" : " groups (")
                + String.join(", ", groups.subList(0, Math.min(groups.size(), NAMES_MAX)))
                + (groups.size() > NAMES_MAX ? ", ...)" : ")");
    }

    private void carryOut(RecoveryPlan plan) throws IOException {
        var chosen = plan.chosen().keySet();
        for (var folder : chosen) {
            new DirectoryStorage(folder, Runnable::run, Runnable::run).close(); // refuses a node that is running
        }
        var recovered = new ArrayList<String>();
        for (var folder : chosen) {
            var kept = plan.carryOut(folder, name -> {
                recovered.add(name);
                if (recovered.size() % GROUPS_PER_LINE == 0) {
                    console.print("recovering: " + recovered.size() + " of "
                            + plan.copies().size() + " groups");
                }
            });
            console.print("The original files of " + folder + " were copied to " + kept);
        }
        console.print("Recovered " + summary(recovered) + ". " + advice(plan));
    }

    private String advice(RecoveryPlan plan) {
        var start = "Start the nodes of " + plan.chosen().keySet()
                + " on these folders, with --cluster-state existing: each group has one of them as its only member. ";
        return start
                + (group.isPresent()
                        ? "Other groups were not changed, so keep the other folders. Delete only this group at the other nodes, and add them to it"
                        : "Then start the other nodes on empty folders, and add the nodes with add-node"
                                + (plan.copies().containsKey(Catalogue.GROUP)
                                        ? ". When the main group has all nodes, run add-node --all-groups for each"
                                        : ""));
    }
}
