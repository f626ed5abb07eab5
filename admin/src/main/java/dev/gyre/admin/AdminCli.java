package dev.gyre.admin;

import dev.gyre.core.RpcError;
import dev.gyre.core.host.Flags;
import dev.gyre.core.log.LogText;
import dev.gyre.core.security.ClientCredentials;
import dev.gyre.net.ClusterId;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The command line that administers any {@code Replica} or {@link dev.gyre.raft.replicated.ReplicatedNode}. The script
 * {@code raft-admin} runs it with the standard commands {@code status}, {@code members}, {@code add-node},
 * {@code remove-node}, {@code replace-node}, {@code transfer}, {@code drain}, {@code undrain}, {@code acknowledge},
 * {@code backup}, {@code restore} and {@code import}. They also work with a service that has a
 * {@link dev.gyre.raft.replicated.GroupAdmin}. For a {@code Replica}, there are also {@code refuse}, {@code sessions}, {@code end-session}, {@code groups},
 * {@code create-group} and {@code drop-group}. A service can add commands of its own, which share the flags for
 * addresses, credentials and timeouts:
 *
 * <pre>{@code
 * var cli = AdminCli.named("counter").withCommand("read", "print the sum", run -> {
 *     try (var client = run.cluster().connect(Msg.class)) {
 *         var reply = client.ask(new Msg.Read(), run.cluster().timeout()).join();
 *         run.out().println(reply.orThrow());
 *     }
 * });
 * int exitCode = cli.run(args);
 * }</pre>
 *
 * <p>Instances are immutable: each {@code with} method returns a new one.
 */
public final class AdminCli {
    /** The exit code of a command that failed. */
    public static final int EXIT_FAILED = 1;

    /** The exit code for an invalid command line. */
    public static final int EXIT_MISUSE = 2;

    /** The exit code of a change whose outcome is unknown. */
    public static final int EXIT_UNKNOWN = 3;

    private static final String AT_VARIABLE = "GYRE_AT";

    private static final String FLAGS_HELP = """
              --group NAME                one of the further groups of a Replica, instead of its main group
              --expect ID                 call only the cluster or group with this name, or this id from status
              --all-groups                for add-node, remove-node, backup, restore and abort-restore; FILE is a folder
              --resume                    continue an unfinished restore of all groups
              --tls-ca FILE               use TLS, and trust the authorities in this PEM file
              --tls-cert FILE             authenticate with the client certificate in this PEM file
              --tls-key FILE              the private key of the client certificate
              --token-file FILE           authenticate with the token in this file (default: $GYRE_TOKEN)
              --timeout DURATION          how long to wait for each request (default: 10s; 4s for status and members)
              --json                      print status, members, groups, sessions or the result for each group as JSON
              --                          treat the remaining words as operands, even if they begin with --

            Exit codes: 0 success, 1 failure, 2 invalid command line, 3 the outcome of the change is unknown.
            """;

    /** The implementation of a command. */
    @FunctionalInterface
    public interface Action {
        /**
         * Runs the command. The exceptions below are printed without a stack trace, and determine the exit code. Any
         * other exception propagates.
         *
         * @throws RpcError to exit with {@link #EXIT_FAILED}, or with {@link #EXIT_UNKNOWN} if it is not definite
         * @throws IOException to exit with {@link #EXIT_FAILED}
         * @throws IllegalArgumentException to exit with {@link #EXIT_MISUSE}
         */
        void run(Invocation run) throws IOException;
    }

    /** A command; a report is one that prints the status of nodes, also as JSON. */
    private record Command(String usage, String help, Action action, boolean isReport) {
        String name() {
            return usage.split(" ", -1)[0];
        }

        boolean takes(int operands) {
            var words = Arrays.stream(usage.split(" ", -1)).skip(1).toList();
            long required = words.stream().filter(word -> !word.startsWith("[")).count();
            return operands >= required && operands <= words.size();
        }
    }

    private static final Command DRAIN =
            new Command("drain ID", "keep a member from leading, for its maintenance", AdminCommands::drain, false);

    private static final Command UNDRAIN =
            new Command("undrain ID", "let a drained member lead again", AdminCommands::undrain, false);

    private static final Command REFUSE = new Command(
            "refuse INDEX", "skip the command on which a Replica's machine has halted", AdminCommands::refuse, false);

    private static final Command SESSIONS = new Command(
            "sessions [ORDER]",
            "print a Replica's sessions by commands, thrown, bytes or idle",
            SessionCommands::list,
            true);

    private static final Command END_SESSION = new Command(
            "end-session SESSION", "end a client's session, which releases its locks", SessionCommands::end, false);

    private static final Command ACKNOWLEDGE = new Command(
            "acknowledge CODE", "clear a report of wrong results at all members", AdminCommands::acknowledge, false);

    private static final Command IMPORT = new Command(
            "import FILE", "restore the backup of a group with another name", AdminCommands::importBackup, false);

    private static final Command ABORT_RESTORE = new Command(
            "abort-restore", "discard a restore that has not taken effect", AdminCommands::abortRestore, false);

    private static final Command GROUPS =
            new Command("groups", "print the further groups of a Replica", GroupCommands::list, true);

    private static final Command CREATE_GROUP = new Command(
            "create-group NAME KIND [IDS]",
            "create a group, on all nodes or on those in ID,ID,...",
            GroupCommands::create,
            false);

    private static final Command DROP_GROUP =
            new Command("drop-group NAME", "delete a group and its data on all nodes", GroupCommands::drop, false);

    private static final Command REPLACE_NODE = new Command(
            "replace-node OLD NEW [HOST:PORT]",
            "put a new node in the place of another, in all groups",
            GroupCommands::replaceNode,
            false);

    private static final Command PRINT_STATE = new Command(
            "print-state PATH",
            "print the state in a backup or a node's data folder as JSON",
            run -> StatePrinter.print(
                    Path.of(run.operands().getFirst()), run.cluster().group(), run.out()),
            false);

    /** The actions that {@code --all-groups} selects. */
    private static final Map<String, Action> FOR_ALL_GROUPS = Map.of(
            "add-node",
            GroupCommands::addNode,
            "remove-node",
            GroupCommands::removeNode,
            "backup",
            GroupCommands::backup,
            "restore",
            GroupCommands::restore,
            "abort-restore",
            GroupCommands::abortRestore);

    /** The standard commands whose names a service may use for commands of its own. */
    private static final List<Command> REPLACEABLE = List.of(
            DRAIN,
            UNDRAIN,
            IMPORT,
            REFUSE,
            SESSIONS,
            END_SESSION,
            ACKNOWLEDGE,
            ABORT_RESTORE,
            PRINT_STATE,
            GROUPS,
            CREATE_GROUP,
            DROP_GROUP,
            REPLACE_NODE);

    private static final List<Command> STANDARD = List.of(
            new Command(
                    "status",
                    "print the status of each node in --at; fails if none answers",
                    AdminCommands::status,
                    true),
            new Command("members", "print a table of all members, with their addresses", AdminCommands::members, true),
            new Command(
                    "add-node ID [HOST:PORT]",
                    "add a node that was started with --cluster-state existing",
                    AdminCommands::addNode,
                    false),
            new Command(
                    "remove-node ID",
                    "remove a node from all groups, or cancel its addition",
                    AdminCommands::removeNode,
                    false),
            new Command("transfer ID", "make another member the leader", AdminCommands::transfer, false),
            DRAIN,
            UNDRAIN,
            new Command("backup FILE", "write a consistent copy of the state to a file", AdminCommands::backup, false),
            new Command(
                    "restore FILE",
                    "replace the whole state on all members with a backup",
                    AdminCommands::restore,
                    false),
            IMPORT,
            ABORT_RESTORE,
            PRINT_STATE,
            REFUSE,
            SESSIONS,
            END_SESSION,
            ACKNOWLEDGE,
            GROUPS,
            CREATE_GROUP,
            DROP_GROUP,
            REPLACE_NODE);

    private final String name;
    private final List<Command> commands;
    private final Optional<String> defaultAddresses;
    private final String footer;

    private AdminCli(String name, List<Command> commands, Optional<String> defaultAddresses, String footer) {
        this.name = name;
        this.commands = List.copyOf(commands);
        this.defaultAddresses = defaultAddresses;
        this.footer = footer;
    }

    /** Runs one of the standard commands, and terminates the JVM with its exit code. */
    public static void main(String[] args) {
        System.exit(named("raft-admin").run(args));
    }

    /** Returns a command line with the standard commands, which calls itself {@code name} in its help. */
    public static AdminCli named(String name) {
        return new AdminCli(name, STANDARD, Optional.empty(), "");
    }

    /**
     * Returns this command line with one more command. One named {@code drain}, {@code undrain}, {@code import} or {@code refuse}
     * replaces the standard command of that name, as does one named after {@code abort-restore}, {@code acknowledge}, {@code print-state} or a command for sessions or several groups.
     *
     * @param usage the name and the operands, with optional ones in brackets, such as {@code put KEY [VALUE]}
     * @param help what the command does, in a few words
     * @throws IllegalArgumentException if a command has this name already
     */
    public AdminCli withCommand(String usage, String help, Action action) {
        var command = new Command(usage, help, action, false);
        var existing = find(command.name());
        if (existing.isPresent() && !REPLACEABLE.contains(existing.get())) {
            throw new IllegalArgumentException(name + " already has a command \"" + command.name() + "\"");
        }
        var all = new ArrayList<>(commands);
        existing.ifPresent(all::remove);
        all.add(all.indexOf(STANDARD.getFirst()), command);
        return new AdminCli(name, all, defaultAddresses, footer);
    }

    /** Returns this command line with the addresses to call if neither {@code --at} nor {@code GYRE_AT} is set. */
    public AdminCli withDefaultAddresses(String addresses) {
        return new AdminCli(name, commands, Optional.of(addresses), footer);
    }

    /** Returns this command line with a paragraph at the end of its help. */
    public AdminCli withFooter(String text) {
        return new AdminCli(name, commands, defaultAddresses, "\n" + text);
    }

    /** Runs a command with the environment and the standard streams of this process, and returns its exit code. */
    public int run(String... args) {
        return run(List.of(args), System.getenv(), StandardOutput.of(System.out), System.err);
    }

    /**
     * Runs a command, and returns its exit code: 0, {@link #EXIT_FAILED}, {@link #EXIT_MISUSE} or
     * {@link #EXIT_UNKNOWN}.
     *
     * @param args the name of the command, its operands and the flags
     * @param environment the source of the variables {@code GYRE_AT} and {@code GYRE_TOKEN}
     * @param out receives the result
     * @param err receives progress and error messages
     */
    public int run(List<String> args, Map<String, String> environment, PrintStream out, PrintStream err) {
        if (args.isEmpty()) {
            err.print(help());
            return EXIT_MISUSE;
        }
        if (List.of("help", "-h").contains(args.getFirst())
                || args.stream().takeWhile(word -> !word.equals("--")).anyMatch("--help"::equals)) {
            out.print(help());
            return 0;
        }
        try {
            var call = Flags.ofCommand(flags -> parse(flags, environment, out, err), args.toArray(String[]::new));
            call.action().run(call.invocation());
            return 0;
        } catch (IllegalArgumentException e) {
            err.println(LogText.line("error: " + e.getMessage()));
            return EXIT_MISUSE;
        } catch (IOException e) {
            err.println(LogText.line("error: " + describe(e)));
            return EXIT_FAILED;
        } catch (RpcError e) {
            err.println((e.isDefinite() ? "error: " : "outcome unknown, the request may or may not have taken effect: ")
                    + StatusReport.describe(e.problem()));
            return e.isDefinite() ? EXIT_FAILED : EXIT_UNKNOWN;
        }
    }

    private record Call(Action action, Invocation invocation) {}

    private Call parse(Flags flags, Map<String, String> environment, PrintStream out, PrintStream err) {
        var at = flags.text("--at");
        var group = flags.text("--group");
        var expected = flags.text("--expect").map(ClusterId::parse);
        var credentials =
                ClientCredentials.fromFlags(flags::text, variable -> Optional.ofNullable(environment.get(variable)));
        var timeout = flags.isGiven("--timeout")
                ? Optional.of(flags.duration("--timeout", Duration.ZERO))
                : Optional.<Duration>empty();
        boolean isJson = flags.isOn("--json");
        boolean isForAll = flags.isOn("--all-groups");
        boolean resumes = flags.isOn("--resume");
        var words = flags.operands();

        var command = commandOf(words);
        var action = actionOf(command, isForAll, resumes);
        if (group.isPresent()
                && (isForAll
                        || List.of(GROUPS, CREATE_GROUP, DROP_GROUP, REPLACE_NODE)
                                .contains(command))) {
            throw new IllegalArgumentException(
                    "--group selects one group, but this command concerns the whole cluster");
        }
        if (isJson && !command.isReport() && !isForAll && !command.equals(REPLACE_NODE)) {
            throw new IllegalArgumentException("--json is only for status and members, and for commands on all groups");
        }
        var nodes = command.equals(PRINT_STATE)
                ? Cluster.NONE
                : clusterAt(at, environment).withCredentials(credentials);
        var checked = expected.map(nodes::withExpectedId).orElse(nodes);
        var cluster = group.map(checked::withGroup).orElse(checked);
        var unused = cluster.binding(); // refuses the id of a group that is not named
        boolean isChecked = STANDARD.contains(command) && !command.isReport();
        var usual = command.isReport() ? AdminCommands.STATUS_TIMEOUT : cluster.timeout();
        return new Call(
                run -> {
                    if (isChecked) {
                        AdminCommands.requireOneCluster(checked);
                    }
                    action.run(run);
                },
                new Invocation(
                        words.subList(1, words.size()), cluster.withTimeout(timeout.orElse(usual)), isJson, out, err));
    }

    private static Action actionOf(Command command, boolean isForAll, boolean resumes) {
        if (resumes && !(isForAll && command.name().equals("restore"))) {
            throw new IllegalArgumentException(
                    "--resume is only for restore --all-groups; other commands resume when they are repeated");
        }
        var action = isForAll && !command.equals(REPLACE_NODE) ? FOR_ALL_GROUPS.get(command.name()) : command.action();
        if (action == null || (isForAll && !STANDARD.contains(command))) {
            throw new IllegalArgumentException(
                    "--all-groups is only for add-node, remove-node, backup, restore and abort-restore");
        }
        return resumes ? GroupCommands::resumeRestore : action;
    }

    private Command commandOf(List<String> words) {
        var names = commands.stream().map(Command::name).toList();
        if (words.isEmpty()) {
            throw new IllegalArgumentException("the command is missing: use one of " + String.join(", ", names));
        }
        var command = find(words.getFirst())
                .orElseThrow(() -> new IllegalArgumentException("unknown command \"" + words.getFirst()
                        + "\": use one of " + String.join(", ", names) + ", or help"));
        if (!command.takes(words.size() - 1)) {
            throw new IllegalArgumentException("wrong number of operands. Usage: " + name + " " + command.usage());
        }
        return command;
    }

    private Optional<Command> find(String commandName) {
        return commands.stream()
                .filter(command -> command.name().equals(commandName))
                .findFirst();
    }

    private Cluster clusterAt(Optional<String> flag, Map<String, String> environment) {
        var addresses = flag.or(() -> Optional.ofNullable(environment.get(AT_VARIABLE)))
                .or(() -> defaultAddresses)
                .orElseThrow(() -> new IllegalArgumentException(
                        "--at is missing: it takes the addresses of one or more nodes, as HOST:PORT,HOST:PORT"));
        try {
            return Cluster.at(addresses);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException((flag.isPresent() ? "--at" : AT_VARIABLE) + ": " + e.getMessage(), e);
        }
    }

    private static String describe(IOException failure) {
        return switch (failure) {
            case NoSuchFileException e -> e.getFile() + " does not exist";
            case AccessDeniedException e -> e.getFile() + ": permission denied";
            default -> String.valueOf(failure.getMessage());
        };
    }

    private String help() {
        var text = new StringBuilder("Usage: " + name + " COMMAND [FLAGS]\n\nCommands:\n");
        commands.forEach(command -> text.append("  %-27s %s\n".formatted(command.usage(), command.help())));
        var addresses = "$" + AT_VARIABLE
                + defaultAddresses
                        .map(usual -> ",\n" + " ".repeat(30) + "or " + usual)
                        .orElse("");
        return text + "\nFlags:\n  --at HOST:PORT,...          the nodes to call; any member will do (default: "
                + addresses + ")\n" + FLAGS_HELP + footer;
    }
}
