package dev.gyre.net.http;

import dev.gyre.core.Problem;
import java.util.List;
import java.util.Optional;

/**
 * The state of a node as operators see it. The methods are called on the network threads, so they must not wait for the
 * node's thread.
 */
public interface NodeReport {
    /** Returns why the node is not ready; the list is empty if it is. */
    List<Problem> notReadyReasons();

    /** Returns why the node is not ready to serve a Raft group, or nothing if it does not run that group. */
    Optional<List<Problem>> notReadyReasons(String group);

    /** Returns why the node should be restarted; the list is empty if it should not. */
    List<Problem> notLiveReasons();

    /** Returns the status as JSON. */
    String status();

    /** Returns all meters in the text format of Prometheus. */
    String metrics();
}
