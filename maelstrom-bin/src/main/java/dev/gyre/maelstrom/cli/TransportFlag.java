package dev.gyre.maelstrom.cli;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flag that selects how the workbench talks to node processes. */
final class TransportFlag {
    private static final String STDIO = "stdio";
    private static final String TCP = "tcp";

    @Option(
            names = "--transport",
            paramLabel = "KIND",
            description = "How nodes communicate: stdio (stdin and stdout, as under Maelstrom) or tcp (nodes"
                    + " are started with --listen, and faults affect their connections; requires gyre-net"
                    + " in the node). Default: stdio, but an application always uses tcp.")
    private @Nullable String kind;

    /** Returns the connection mode for nodes that the workbench starts. */
    NodeConnectionMode placement(boolean isApplication) {
        if (isApplication && STDIO.equals(kind)) {
            throw new UsageError("the roles of an application communicate only over TCP; remove --transport stdio");
        }
        return isTcp() || isApplication ? new NodeConnectionMode.OnSockets() : new NodeConnectionMode.OnStreams();
    }

    /** Returns whether the nodes run as TCP servers. */
    boolean isTcp() {
        var name = Objects.requireNonNullElse(kind, STDIO);
        return switch (name) {
            case STDIO -> false;
            case TCP -> true;
            default -> throw FlagParsers.unknown("--transport", name, List.of(STDIO, TCP));
        };
    }
}
