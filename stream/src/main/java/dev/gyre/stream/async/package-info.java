/** Helpers for work that finishes later: the promises of a node, and the thread on which a sink commits. */
@NullMarked
package dev.gyre.stream.async;

import org.jspecify.annotations.NullMarked;
