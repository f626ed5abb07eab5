package dev.gyre.raft.catalogue;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.StorageException;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.group.GroupProblems;
import dev.gyre.raft.group.Promises;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The loop that makes this node's groups agree with the catalogue: it starts those that the node hosts, deletes those that
 * were dropped, and steps each {@link LocalGroup}. It compares states instead of following events, so a step that fails or
 * is lost in a crash is simply taken again. Events only make it look at a group sooner.
 */
final class Reconciler {
    private static final Logger logger = SafeLogger.of(Reconciler.class);

    /** Starting a group opens files, so the node's thread attends to its messages after this many. */
    private static final int STARTS_PER_TURN = 8;

    /** A review of all groups takes several turns, so that no turn grows with their number. */
    private static final int STEPS_PER_TURN = 128;

    /** It bounds the reads and proposals with which a node of many groups loads the catalogue. */
    private static final int STEPS_IN_PROGRESS_MAX = 64;

    private final String self;
    private final CatalogueLog log;
    private final Catalogue.Host host;
    private final Runnable requestTurn;
    private final SortedMap<String, LocalGroup<?>> running = new TreeMap<>();
    private final SortedMap<String, Consumer<String>> starters = new TreeMap<>();
    private final SortedMap<String, List<Problem>> failures = new TreeMap<>();
    private final SequencedSet<String> due = new LinkedHashSet<>();
    private final SortedSet<String> inProgress = new TreeSet<>();

    /** The groups that the program has closed. They stay stopped until their files are deleted, or the node restarts. */
    private final SortedSet<String> closed = new TreeSet<>();

    /** The groups that had files when the node started. It may be a member even if the record does not say so yet. */
    private final SortedSet<String> stored;

    private int starts;

    Reconciler(String self, CatalogueLog log, Catalogue.Host host, List<String> stored, Runnable requestTurn) {
        this.self = self;
        this.log = log;
        this.host = host;
        this.stored = new TreeSet<>(stored);
        this.stored.remove(Catalogue.GROUP);
        this.requestTurn = requestTurn;
    }

    void host(String kind, Consumer<String> starter) {
        if (starters.putIfAbsent(kind, starter) != null) {
            throw new IllegalArgumentException(self + " already hosts the groups of the kind \"" + kind + "\"");
        }
        reviewAll();
    }

    Set<String> kinds() {
        return starters.keySet();
    }

    /** Returns the names of the groups that are running at this node, or have files there. */
    Set<String> localNames() {
        var names = new TreeSet<>(stored);
        names.addAll(running.keySet());
        names.addAll(closed);
        return names;
    }

    boolean isLocal(String name) {
        return stored.contains(name) || running.containsKey(name) || closed.contains(name);
    }

    void added(String name, LocalGroup<?> group) {
        running.put(name, group);
        closed.remove(name);
        review(name);
    }

    void stopped(String name) {
        if (running.remove(name) != null) {
            closed.add(name);
        }
    }

    void deleted(String name) {
        closed.remove(name);
        stored.remove(name);
        failures.remove(name);
    }

    void review(String name) {
        due.add(name);
        requestTurn.run();
    }

    void reviewAll() {
        due.addAll(running.keySet());
        due.addAll(stored);
        log.state().after("").forEach(group -> due.add(group.name()));
    }

    /** Looks at the groups that are due. */
    void turn() {
        starts = 0;
        for (int left = Math.min(due.size(), STEPS_PER_TURN);
                left > 0 && starts < STARTS_PER_TURN && inProgress.size() < STEPS_IN_PROGRESS_MAX;
                left--) {
            var name = due.removeFirst();
            if (!inProgress.contains(name)) {
                step(name).ifPresent(end -> track(name, end));
            }
        }
        if (!due.isEmpty() && inProgress.size() < STEPS_IN_PROGRESS_MAX) {
            requestTurn.run();
        }
    }

    private void track(String name, Promise<?> end) {
        inProgress.add(name);
        end.whenDone(outcome -> {
            inProgress.remove(name);
            if (outcome instanceof Outcome.Ok) { // otherwise the next review of all groups repeats the step
                review(name);
            }
        });
    }

    private Optional<Promise<?>> step(String name) {
        var group = log.hasCaughtUp() ? log.state().get(name).orElse(null) : null;
        var local = running.get(name);
        if (group != null && group.dropped()) {
            return delete(
                    group, local != null && local.isUnplaced() && group.kind().isEmpty());
        }
        if (isLeftOver(name, group, local)) {
            return Optional.of(deleteFiles(name));
        }
        if (local != null) {
            return local.step();
        }
        if (group != null && isMissing(group) && starters.containsKey(group.kind()) && !failures.containsKey(name)) {
            start(name, starters.get(group.kind()));
        }
        return Optional.empty();
    }

    /** Returns whether this node has files of a group that was dropped while the node was outside the cluster. */
    private boolean isLeftOver(String name, @Nullable GroupRecord group, @Nullable LocalGroup<?> local) {
        return local != null
                ? log.state().isDropped(local.number())
                : log.hasCaughtUp()
                        && group == null
                        && stored.contains(name)
                        && !closed.contains(name)
                        && log.state().isDropped(name);
    }

    /** Returns the names of the hosted groups that this node is about to start. */
    List<String> starting() {
        return log.state()
                .after("")
                .filter(group ->
                        isMissing(group) && starters.containsKey(group.kind()) && !failures.containsKey(group.name()))
                .map(GroupRecord::name)
                .toList();
    }

    private boolean isMissing(GroupRecord group) {
        var name = group.name();
        return !group.dropped()
                && !running.containsKey(name)
                && !closed.contains(name)
                && (stored.contains(name) || group.members().all().contains(self));
    }

    private void start(String name, Consumer<String> starter) {
        starts++;
        try {
            starter.accept(name);
        } catch (InvariantViolation fatal) {
            throw fatal;
        } catch (RuntimeException e) {
            if (e instanceof StorageException disk && disk.kind() != StorageException.Kind.CORRUPT) {
                throw e; // the disk is that of all groups
            }
            var problem = RaftProblem.GROUP_NOT_HOSTED.problem("it cannot start at " + self + ": " + e
                    + ". Remove the cause and restart the node, or delete this replica of the group");
            failures.put(name, List.of(problem));
            logger.error("{} {}: {}", self, name, problem, e);
        }
    }

    /** @param isSuccessor whether the program has added a new group of this name, which waits and has no log */
    private Optional<Promise<?>> delete(GroupRecord group, boolean isSuccessor) {
        var name = group.name();
        long revision = log.state().revision(name);
        var awaited = group.members().voters();
        var others = awaited.stream()
                .filter(other -> !other.equals(self) && log.members().all().contains(other))
                .toList();
        if (others.equals(awaited)) {
            return Optional.empty();
        }
        Promise<Boolean> deletion = awaited.contains(self) && !isSuccessor ? deleteFiles(name) : Promises.ok(false);
        return Optional.of(Promises.andThen(deletion, done -> {
            deleted(name);
            return log.replace(name, revision, group.droppedAt(others));
        }));
    }

    private Promise<Boolean> deleteFiles(String name) {
        return host.delete(name).then(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                deleted(name);
            } else {
                failures.put(
                        name,
                        List.of(RaftProblem.GROUP_BEING_DELETED.problem(
                                self + " cannot delete its files: " + outcome)));
            }
            return Promise.of(outcome.map(done -> true));
        });
    }

    List<Problem> problems() {
        var byGroup = new TreeMap<>(failures);
        running.forEach((name, group) -> {
            if (group.isDuplicate()) {
                byGroup.put(
                        name,
                        List.of(
                                RaftProblem.FOUNDING_BLOCKED.problem(
                                        self
                                                + " leads an empty group, but the catalogue has recorded another of this name. Drop it, create it again, and restore a backup")));
            } else if (group.isStranded()) {
                byGroup.put(
                        name,
                        List.of(
                                RaftProblem.FOUNDING_BLOCKED.problem(
                                        self
                                                + " has no log of a group that was founded, and hears no leader. Start the other nodes."
                                                + " If all logs of the group are lost, drop it, create it again, and restore a backup")));
            }
        });
        var problems = new ArrayList<>(GroupProblems.merge(byGroup));
        if (log.hasCaughtUp()) {
            var namesByKind = log.state()
                    .after("")
                    .filter(group -> !group.kind().isEmpty() && !starters.containsKey(group.kind()) && isMissing(group))
                    .collect(Collectors.groupingBy(GroupRecord::kind, TreeMap::new, Collectors.toList()));
            namesByKind.forEach(
                    (kind, groups) -> problems.add(RaftProblem.GROUP_NOT_HOSTED.problem(self + " is a member of "
                            + groups.size() + " groups of the kind \"" + kind + "\", such as \""
                            + groups.getFirst().name()
                            + "\", but its program does not host that kind. Call hostGroups for it")));
        }
        return problems;
    }
}
