package dev.gyre.replica.node;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.replica.wire.Wire;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * The requests of watches that wait for an event.
 *
 * <p>New events are read once for all of them, and each topic is looked up in an index of their prefixes. Only the polls
 * that match read the history themselves, a portion at a time. If the shared read fails, as it does after a restore or a
 * burst that exceeds the history, all polls count as matches.
 */
final class Polls {
    /** The number of woken polls that read the history before the node turns to its other work. */
    static final int PORTION = 64;

    /** The reply to a watch, and the index of the state from which it was read. */
    record Page(Wire reply, long stateIndex) {}

    /** The history of events. */
    interface History {
        Promise<Page> read(String prefix, long after);
    }

    /** One request. */
    static final class Poll {
        final String prefix;
        final Promise<Wire> reply = new Promise<>();
        private final boolean isFirst;

        /** Advances past the events of other topics, which may be discarded while the poll waits. */
        private long after;

        Poll(String prefix, long after, boolean isFirst) {
            this.prefix = prefix;
            this.after = after;
            this.isFirst = isFirst;
        }

        void complete(Outcome<Wire> outcome) {
            if (!reply.isDone()) {
                reply.complete(outcome);
            }
        }
    }

    /** Polls that have to read the history, and have no events up to an index. */
    private record Woken(PrefixIndex<Poll> polls, long after) {}

    private final History history;
    private final Consumer<Runnable> later;
    private final ArrayDeque<Woken> woken = new ArrayDeque<>();
    private PrefixIndex<Poll> waiting = new PrefixIndex<>();

    /** The index up to which no waiting poll has an event. */
    private long matchedIndex;

    private boolean hasUnmatched;
    private boolean isMatching;
    private boolean isServingWoken;

    /** @param later runs an action in a later step of the node */
    Polls(History history, Consumer<Runnable> later) {
        this.history = history;
        this.later = later;
    }

    /** Completes a poll as soon as it has events. The caller may complete it earlier. */
    void add(Poll poll) {
        poll.reply.whenDone(outcome -> waiting.remove(poll.prefix, poll));
        var unused = look(poll);
    }

    /** Returns the index up to which a poll is known to have no events. */
    long positionOf(Poll poll) {
        return waiting.contains(poll.prefix, poll) ? Math.max(poll.after, matchedIndex) : poll.after;
    }

    private Promise<?> look(Poll poll) {
        var read = history.read(poll.prefix, poll.after);
        read.whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<Page>(Page(Wire.Events page, long stateIndex))
                    && page.events().isEmpty()
                    && (!poll.isFirst || page.identity() == 0)
                    && !poll.reply.isDone()) {
                poll.after = page.index();
                retain(poll, stateIndex);
            } else {
                poll.complete(outcome.map(Page::reply));
            }
        });
        return read;
    }

    private void retain(Poll poll, long stateIndex) {
        if (poll.after < stateIndex) {
            var unfinished = new PrefixIndex<Poll>();
            unfinished.add(poll.prefix, poll);
            wake(unfinished, poll.after);
        } else {
            // A rollback may have taken the state below the matched index.
            matchedIndex = waiting.isEmpty() ? stateIndex : Math.min(matchedIndex, stateIndex);
            waiting.add(poll.prefix, poll);
        }
    }

    /** Takes note that the history has changed. */
    void published() {
        hasUnmatched = !waiting.isEmpty();
        if (hasUnmatched && !isMatching) {
            isMatching = true;
            later.accept(this::match);
        }
    }

    private void match() {
        hasUnmatched = false;
        long after = matchedIndex;
        history.read("", after).whenDone(outcome -> {
            isMatching = false;
            if (after != matchedIndex) {
                hasUnmatched = true;
            } else if (outcome instanceof Outcome.Ok<Page>(Page(Wire.Events page, long stateIndex))) {
                var matches = new PrefixIndex<Poll>();
                page.events().forEach(event -> waiting.moveMatches(event.topic(), matches));
                wake(matches, after);
                matchedIndex = Math.min(page.index(), stateIndex);
                hasUnmatched |= matchedIndex < stateIndex;
            } else {
                wake(waiting, after);
                waiting = new PrefixIndex<>();
            }
            if (hasUnmatched) {
                published();
            }
        });
    }

    private void wake(PrefixIndex<Poll> polls, long after) {
        if (!polls.isEmpty()) {
            woken.add(new Woken(polls, after));
            scheduleWoken();
        }
    }

    private void scheduleWoken() {
        if (!isServingWoken && !woken.isEmpty()) {
            isServingWoken = true;
            later.accept(this::serveWoken);
        }
    }

    private void serveWoken() {
        Promise<?> last = Promise.of(new Outcome.Ok<>(true));
        for (int count = 0; count < PORTION && !woken.isEmpty(); count++) {
            var first = woken.getFirst();
            var poll = first.polls.removeFirst();
            if (first.polls.isEmpty()) {
                woken.removeFirst();
            }
            if (!poll.reply.isDone()) {
                poll.after = Math.max(poll.after, first.after);
                last = look(poll);
            }
        }
        // The reads of a machine on disk queue up with its commands, so the next portion waits for this one.
        last.whenDone(outcome -> {
            isServingWoken = false;
            scheduleWoken();
        });
    }
}
