package dev.gyre.raft.apply;

import dev.gyre.core.Promise;

/** The way in which the caller that made a proposal learns its outcome. */
public sealed interface Proposer {
    /** The caller of {@code RaftService.propose}, which receives events. */
    Proposer BY_EVENTS = new ByEvents();

    /** See {@link #BY_EVENTS}. */
    record ByEvents() implements Proposer {}

    /** A caller of {@code RaftService.submit}, which holds a promise of the entry's index. */
    record ByPromise(Promise<Long> promise) implements Proposer {}
}
