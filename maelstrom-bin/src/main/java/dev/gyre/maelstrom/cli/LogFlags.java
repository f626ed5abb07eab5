package dev.gyre.maelstrom.cli;

import picocli.CommandLine.Option;

/** The flags for output during a run. They do not affect the run. */
final class LogFlags {
    @Option(names = "--log-stderr", description = "Show what nodes write to stderr. It is in their logs in any case.")
    boolean logStderr;

    @Option(names = "--log-net-send", description = "Show each message as it is sent.")
    boolean logNetSend;

    @Option(names = "--log-net-recv", description = "Show each message as it is received, or dropped.")
    boolean logNetRecv;

    @Option(names = "--logging-json", description = "Write jepsen.log, in the folder of the run, as JSON objects.")
    boolean loggingJson;
}
