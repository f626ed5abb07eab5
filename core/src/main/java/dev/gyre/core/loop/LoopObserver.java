package dev.gyre.core.loop;

import dev.gyre.core.Timer;

/** An observer of the events within a node that its host does not otherwise see. It is called on the node's thread. */
public interface LoopObserver {
    /** The observer that ignores everything. */
    LoopObserver NONE = new LoopObserver() {};

    /** Called when a timer is started or reset. */
    default void timerSet(Timer timer, long delayNanos) {}

    /** Called before the action of a timer runs. */
    default void timerFired(Timer timer) {}

    /** Called before a service handles a signal. */
    default void signalled(Object signal) {}

    /** Called when a call has timed out, before its callbacks run. */
    default void callExpired(String dest, long id) {}

    /** Called when a component guards a promise that it is about to return. */
    default void guarding() {}
}
