package dev.gyre.examples.replicated;

import dev.gyre.core.Request;

/**
 * A compatibility stand-in for {@link dev.gyre.raft.replicated.Command}, which appears in the constructors of
 * subclasses of {@link ReplicatedNode}.
 *
 * @deprecated Use {@link dev.gyre.raft.replicated.Command dev.gyre.raft.replicated.Command}.
 */
@Deprecated(since = "0.3.0")
public record Command<M>(Request client, M request) {}
