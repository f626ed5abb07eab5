package dev.gyre.stream.routes;

import dev.gyre.stream.node.NodeHandle;
import java.util.List;
import java.util.function.Supplier;

/**
 * A job as its routes see it.
 *
 * @param text returns the job's graph as text
 * @param svg returns the job's graph as an SVG document
 * @param names the names of all jobs of the node, where the empty name stands for the default job
 */
public record MountedJob(NodeHandle handle, Supplier<String> text, Supplier<String> svg, List<String> names) {}
