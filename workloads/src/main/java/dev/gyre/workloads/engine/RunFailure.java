package dev.gyre.workloads.engine;

import java.util.List;
import java.util.Optional;

/**
 * Why a run was aborted: a node exited or threw an exception, wrote an invalid line, did not answer a request of its start, or kept a simulation from advancing.
 *
 * @param node the node, or an empty string if no single node is to blame
 * @param sentence a description that names the node
 * @param line the invalid line, if that is the reason
 * @param logTail the last lines of the node's log
 * @param evidence lines that show the cause, such as a stack trace
 */
public record RunFailure(
        String node, String sentence, Optional<NodeEvent.Line> line, List<String> logTail, List<String> evidence) {
    /** The text of the timeout with which operations end if they are outstanding when the run is aborted. */
    public static final String ABANDONED = "the run ended first";

    /** Creates a failure without evidence. */
    public RunFailure(String node, String sentence, Optional<NodeEvent.Line> line, List<String> logTail) {
        this(node, sentence, line, logTail, List.of());
    }

    /** Returns a failure for which no single node is to blame. */
    public static RunFailure ofCluster(String sentence, List<String> evidence) {
        return new RunFailure("", sentence, Optional.empty(), List.of(), evidence);
    }
}
