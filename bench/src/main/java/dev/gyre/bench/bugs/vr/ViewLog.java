package dev.gyre.bench.bugs.vr;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A replica's view and entries, which are kept on disk. The commit position is stored with the next change. */
final class ViewLog {
    /** The new state, and the entries that replace the end of the log. */
    record Change(long view, long normalView, int committed, Msg.Suffix suffix) {}

    private final List<Msg.Entry> entries = new ArrayList<>();
    private final PlantedBug<VrBug> bug;
    private final Consumer<Msg.Entry> stateMachine;
    private final Journal<Change> journal;
    private long view;
    private long normalView;
    private int committed;

    ViewLog(Storage storage, PlantedBug<VrBug> bug, Consumer<Msg.Entry> stateMachine) {
        this.bug = bug;
        this.stateMachine = stateMachine;
        journal = new Journal<>(storage, "log", Change.class, Journal.Flaw.NONE, this::apply);
    }

    long view() {
        return view;
    }

    /** Returns the last view whose log this replica has adopted. */
    long normalView() {
        return normalView;
    }

    boolean isNormal() {
        return normalView == view;
    }

    int committed() {
        return committed;
    }

    int length() {
        return entries.size();
    }

    Msg.Suffix suffix(int from) {
        int start = Math.min(from, length());
        return new Msg.Suffix(start, List.copyOf(entries.subList(start, length())));
    }

    void enterView(long newView) {
        view = newView;
        if (!bug.is(VrBug.VIEW_CHANGE_FORGOTTEN)) {
            store(normalView, suffix(length()));
        }
    }

    /** Adopts the log of the current view, in one atomic write. */
    void adopt(Msg.Suffix suffix) {
        store(view, suffix);
    }

    void append(List<Msg.Entry> added) {
        store(normalView, new Msg.Suffix(length(), added));
    }

    void dropUncommitted() {
        if (committed < length()) {
            store(normalView, new Msg.Suffix(committed, List.of()));
        }
    }

    /** Commits and executes the entries up to a position, as far as the log has them. */
    void commit(int position) {
        while (committed < Math.min(position, length())) {
            stateMachine.accept(entries.get(committed++));
        }
    }

    void whenDurable(Runnable action) {
        journal.whenDurable(action);
    }

    private void store(long newNormalView, Msg.Suffix suffix) {
        var change = new Change(view, newNormalView, committed, suffix);
        apply(change);
        journal.append(change);
    }

    private void apply(Change change) {
        view = change.view();
        normalView = change.normalView();
        entries.subList(Math.min(change.suffix().from(), length()), length()).clear();
        entries.addAll(change.suffix().entries());
        commit(change.committed());
    }
}
