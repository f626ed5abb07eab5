package dev.gyre.maelstrom.cli;

import dev.gyre.core.ErrorCode;
import dev.gyre.maelstrom.workload.WorkloadRpcDiscovery;
import dev.gyre.maelstrom.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code maelstrom doc}: writes down the protocol that nodes speak, as the workbench itself uses it. */
@Command(
        name = "doc",
        description = "Writes protocol.md and workloads.md: the messages of nodes, and what each workload asks.")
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

            A node reads messages from stdin and writes messages to stdout, a JSON object a line. Its log goes to stderr.

                {"src": "c1", "dest": "n1", "body": {"type": "echo", "msg_id": 1, "echo": "hello"}}
                {"src": "n1", "dest": "c1", "body": {"type": "echo_ok", "in_reply_to": 1, "echo": "hello"}}

            - `src` and `dest` are names of nodes, clients or services. `body` is an object.
            - A reply has the `msg_id` of its request in `in_reply_to`, and may have a `msg_id` of its own.
            - Replies to clients have the fields that `workloads.md` shows, and no others. What nodes send each other is theirs.
            - The first request is `{"type": "init", "msg_id": 1, "node_id": "n1", "node_ids": ["n1", "n2"]}`. The answer,
              within 10 seconds, is `{"type": "init_ok", "in_reply_to": 1}`.

            ## Services

            | node | requests |
            |---|---|
            | `lin-kv`, `seq-kv`, `lww-kv` | `read{key}` → `read_ok{value}`; `write{key, value}` → `write_ok`; `cas{key, from, to, create_if_not_exists}` → `cas_ok` |
            | `lin-tso` | `ts` → `ts_ok{ts}` |

            ## Errors

            `{"type": "error", "in_reply_to": 1, "code": 11, "text": "why"}`. A definite error says that the request did not
            happen and never will. Codes from 1000 on are free; they and all others are not definite.

            | code | name | definite |
            |---|---|---|
            """;

    @Parameters(arity = "0..1", paramLabel = "FOLDER", defaultValue = "doc", description = "Default: ${DEFAULT-VALUE}.")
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
        var text =
                new StringBuilder("# Workloads\n\nEach request is an example; below it is the shape of its reply.\n");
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
