package dev.gyre.maelstrom.cli;

import dev.gyre.core.ErrorCode;
import dev.gyre.workloads.spec.WorkloadRpcDiscovery;
import dev.gyre.workloads.spec.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code maelstrom doc}: writes a reference of the node protocol and of each workload's messages. */
@Command(
        name = "doc",
        description = "Writes protocol.md and workloads.md, a reference of the node protocol and of each"
                + " workload's messages.")
final class DocCommand extends Subcommand {
    private static final List<ErrorCode> ERRORS = List.of(
            ErrorCode.TIMEOUT,
            ErrorCode.NODE_NOT_FOUND,
            ErrorCode.NOT_SUPPORTED,
            ErrorCode.TEMPORARILY_UNAVAILABLE,
            ErrorCode.MALFORMED_REQUEST,
            ErrorCode.CRASH,
            ErrorCode.ABORT,
            ErrorCode.KEY_DOES_NOT_EXIST,
            ErrorCode.KEY_ALREADY_EXISTS,
            ErrorCode.PRECONDITION_FAILED,
            ErrorCode.TXN_CONFLICT);

    private static final String PROTOCOL = """
            # Protocol

            A node reads messages from stdin and writes messages to stdout, one JSON object per line. It logs to stderr.

                {"src": "c1", "dest": "n1", "body": {"type": "echo", "msg_id": 1, "echo": "hello"}}
                {"src": "n1", "dest": "c1", "body": {"type": "echo_ok", "in_reply_to": 1, "echo": "hello"}}

            - `src` and `dest` are names of nodes, clients or services. `body` is an object.
            - A reply has the `msg_id` of its request in `in_reply_to`, and may have a `msg_id` of its own.
            - Replies to clients must have exactly the fields shown in `workloads.md`. Messages between nodes may have any fields.
            - The first request is `{"type": "init", "msg_id": 1, "node_id": "n1", "node_ids": ["n1", "n2"]}`. The node must
              reply within 10 seconds with `{"type": "init_ok", "in_reply_to": 1}`.

            ## Services

            | node | requests |
            |---|---|
            | `lin-kv`, `seq-kv`, `lww-kv` | `read{key}` → `read_ok{value}`; `write{key, value}` → `write_ok`; `cas{key, from, to, create_if_not_exists}` → `cas_ok` |
            | `lin-tso` | `ts` → `ts_ok{ts}` |

            ## Errors

            `{"type": "error", "in_reply_to": 1, "code": 11, "text": "why"}`. A definite error means that the request has not
            taken effect and never will. Codes from 1000 are for your own use. Codes not listed here are indefinite.

            | code | name | definite |
            |---|---|---|
            """;

    @Parameters(
            arity = "0..1",
            paramLabel = "FOLDER",
            defaultValue = "doc",
            description = "The output folder. Default: ${DEFAULT-VALUE}.")
    private Path folder = Path.of("doc");

    DocCommand(Console console, Path store) {
        super(console, store);
    }

    @Override
    public Integer call() throws IOException {
        Files.createDirectories(folder);
        write("protocol.md", protocol());
        write("workloads.md", workloads());
        return ExitCode.VALID;
    }

    private void write(String name, String text) throws IOException {
        var file = folder.resolve(name);
        Files.writeString(file, text);
        console.print("wrote " + file);
    }

    private static String protocol() {
        var text = new StringBuilder(PROTOCOL);
        for (var code : ERRORS) {
            text.append("| ")
                    .append(code.value())
                    .append(" | ")
                    .append(code.label())
                    .append(" | ");
            text.append(code.definite() ? "yes" : "no").append(" |\n");
        }
        return text.toString();
    }

    private static String workloads() {
        var text = new StringBuilder("# Workloads\n\nEach example request is followed by the schema of its reply.\n");
        for (var name : Workloads.names()) {
            text.append("\n## ").append(name).append("\n");
            WorkloadRpcDiscovery.of(name)
                    .values()
                    .forEach(rpc -> text.append("\n    ")
                            .append(rpc.request())
                            .append("\n    ")
                            .append(rpc.reply())
                            .append("\n"));
        }
        return text.toString();
    }
}
