package dev.gyre.workloads.engine;

import dev.gyre.workloads.journal.JournalEntry;

/** Receives the events of a run as they happen. */
public interface RunObserver {
    /** Returns whether {@link #message} should be called. Creating journal entries is expensive. */
    default boolean wantsMessages() {
        return false;
    }

    /** Called when a message is sent, received or dropped. */
    default void message(JournalEntry entry) {}

    /** Called when an event is added to the history. */
    default void event(HistoryEvent event) {}

    /** Called with each line that a simulated node logs or prints. */
    default void log(long atNanos, String node, String line) {}

    /** Called with a line of information for the user. */
    default void note(String line) {}
}
