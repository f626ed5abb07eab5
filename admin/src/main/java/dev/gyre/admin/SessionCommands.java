package dev.gyre.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.admin.GroupRequest.SessionUse;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** The commands of {@link AdminCli} that concern the sessions of a {@code Replica}'s clients. */
final class SessionCommands {
    private SessionCommands() {}

    static void list(Invocation run) {
        var order =
                orderOf(run.operands().isEmpty() ? "commands" : run.operands().getFirst());
        GroupRequest reply;
        try (var requests = new Requests(run.cluster().bound())) {
            reply = Requests.withoutEffect(() -> requests.call(
                    new GroupRequest.ListSessions(requests.group()),
                    run.cluster().timeout()));
        }
        var sessions = ((GroupRequest.SessionList) reply)
                .sessions().stream()
                        .sorted(Comparator.comparingLong(order).reversed())
                        .toList();
        if (run.isJson()) {
            printJson(sessions, run);
        } else {
            printTable(sessions, run);
        }
    }

    private static ToLongFunction<SessionUse> orderOf(String column) {
        return switch (column) {
            case "commands" -> SessionUse::commands;
            case "thrown" -> SessionUse::thrown;
            case "bytes" -> SessionUse::replyBytes;
            case "idle" -> SessionUse::idleMillis;
            default ->
                throw new IllegalArgumentException(
                        "ORDER must be commands, thrown, bytes or idle, but was \"" + column + "\"");
        };
    }

    private static void printJson(List<SessionUse> sessions, Invocation run) {
        var all = JsonNodeFactory.instance.arrayNode();
        sessions.forEach(use -> all.addObject()
                .put("session", use.session())
                .put("commands", use.commands())
                .put("thrown", use.thrown())
                .put("reply_bytes", use.replyBytes())
                .put("idle_ms", use.idleMillis())
                .put("evictable", use.evictable())
                .put("client", use.client()));
        run.print(all);
    }

    private static void printTable(List<SessionUse> sessions, Invocation run) {
        run.print(row("SESSION", "COMMANDS", "THROWN", "REPLY BYTES", "IDLE", "EVICTABLE", "CLIENT"));
        sessions.forEach(use -> run.print(row(
                use.session(),
                use.commands(),
                use.thrown(),
                use.replyBytes(),
                use.idleMillis() / 1000 + "s",
                use.evictable() ? "yes" : "no",
                use.client().isEmpty() ? "-" : use.client())));
    }

    private static String row(Object... cells) {
        return String.format(Locale.ROOT, "%-16s  %12s  %6s  %11s  %8s  %-9s  %s", cells);
    }

    static void end(Invocation run) {
        var operand = run.operands().getFirst();
        if (!operand.matches("[1-9][0-9]{0,17}")) {
            throw new IllegalArgumentException(
                    "SESSION must be an id that the command sessions prints, but was \"" + operand + "\"");
        }
        try (var requests = new Requests(run.cluster().bound())) {
            var unused = requests.call(
                    new GroupRequest.EndSession(requests.group(), Long.parseLong(operand)),
                    run.cluster().timeout());
        }
        run.print("ended session " + operand);
    }
}
