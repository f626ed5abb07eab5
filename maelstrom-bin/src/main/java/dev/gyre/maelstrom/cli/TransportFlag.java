package dev.gyre.maelstrom.cli;

import java.util.List;
import picocli.CommandLine.Option;

/** The flag for how nodes that are processes speak. */
final class TransportFlag {
    private static final String STDIO = "stdio";
    private static final String TCP = "tcp";

    @Option(
            names = "--transport",
            paramLabel = "KIND",
            defaultValue = STDIO,
            description =
                    "How nodes speak: stdio, on their standard streams, as under Maelstrom; or tcp, as servers that are"
                            + " started with --listen, over connections that faults strike. That takes gyre-net in the node."
                            + " Default: ${DEFAULT-VALUE}.")
    private String kind = STDIO;

    /** Where nodes are that the run starts. */
    NodeConnectionMode placement() {
        return isTcp() ? new NodeConnectionMode.OnSockets() : new NodeConnectionMode.OnStreams();
    }

    /** Whether nodes are servers. */
    boolean isTcp() {
        return switch (kind) {
            case STDIO -> false;
            case TCP -> true;
            default -> throw FlagParsers.unknown("--transport", kind, List.of(STDIO, TCP));
        };
    }
}
