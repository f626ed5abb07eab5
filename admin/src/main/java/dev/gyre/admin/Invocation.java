package dev.gyre.admin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.log.LogText;
import java.io.PrintStream;
import java.util.List;

/** One run of a command of an {@link AdminCli}: its operands, the cluster to call, and where to print. */
public final class Invocation {
    private final List<String> operands;
    private final Cluster cluster;
    private final AdminClient.Fallback fallback;
    private final boolean isJson;
    private final PrintStream out;
    private final PrintStream err;

    Invocation(
            List<String> operands,
            Cluster cluster,
            AdminClient.Fallback fallback,
            boolean isJson,
            PrintStream out,
            PrintStream err) {
        this.operands = List.copyOf(operands);
        this.cluster = cluster;
        this.fallback = fallback;
        this.isJson = isJson;
        this.out = out;
        this.err = err;
    }

    /**
     * Returns the operands that follow the command's name. Their number has been checked against the command's usage.
     */
    public List<String> operands() {
        return operands;
    }

    /** Returns the cluster that the flags describe. */
    public Cluster cluster() {
        return cluster;
    }

    /** Returns the stream for the command's result. */
    public PrintStream out() {
        return out;
    }

    /** Prints a line of the result, which may quote a server. */
    void print(String line) {
        out.println(LogText.line(line));
    }

    /** Prints the result as JSON. */
    void print(JsonNode json) {
        out.println(LogText.document(json.toPrettyString()));
    }

    PrintStream err() {
        return err;
    }

    boolean isJson() {
        return isJson;
    }

    AdminClient admin(Cluster at) {
        return AdminClient.of(at, fallback);
    }
}
