package dev.gyre.stream.control;

import java.util.LinkedHashSet;
import java.util.List;

/**
 * The nodes of a cluster, and how many of them should work.
 *
 * @param nodes the id of every node that has ever been a member. Its index is the number of its worker
 * @param configured the number of workers in the nodes' settings, when they last agreed on it
 * @param desired the number of workers to which the job returns: that of the last rescale that a user has requested, or of
 *     the last change of the settings
 */
record ClusterNodes(List<String> nodes, int configured, int desired) {
    ClusterNodes {
        nodes = List.copyOf(nodes);
    }

    ClusterNodes plus(List<String> others) {
        var all = new LinkedHashSet<>(nodes);
        all.addAll(others);
        return new ClusterNodes(List.copyOf(all), configured, desired);
    }

    ClusterNodes desiring(int workers) {
        return new ClusterNodes(nodes, configured, workers);
    }
}
