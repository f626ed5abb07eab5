package dev.gyre.examples.replicated;

import dev.gyre.raft.replicated.StateMachine;

/**
 * A compatibility alias of {@link StateMachine}.
 *
 * @deprecated Implement {@link StateMachine}.
 */
@Deprecated(since = "0.3.0")
public interface State<M> extends StateMachine<M> {}
