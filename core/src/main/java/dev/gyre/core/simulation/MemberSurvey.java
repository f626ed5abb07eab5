package dev.gyre.core.simulation;

import dev.gyre.core.Administration;
import dev.gyre.core.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The operator's knowledge of the cluster: who the voters are, and which of them have yet to catch up. It
 * comes only from the answers of running nodes. Questions are asked in numbered rounds, so that an answer to a question
 * that was asked before a change is not mistaken for the result of that change.
 */
final class MemberSurvey {
    private final List<String> machines;
    private final Operators.Access access;
    private final SortedMap<String, Backlog> recovering = new TreeMap<>();
    private List<String> voters;
    private Optional<String> leader = Optional.empty();
    private long round;
    private long answeredRound;
    private long outdatedRound;

    /**
     * The position that a member must reach.
     *
     * @param afterRound the position is that of the first answer to a later round
     */
    private record Backlog(long afterRound, OptionalLong index) {}

    /** The founders count as recovering: a founder that has never had any data is no better than a wiped one. */
    MemberSurvey(List<String> machines, List<String> founders, Operators.Access access) {
        this.access = access;
        this.machines = machines;
        this.voters = founders;
        expectToCatchUp(founders);
    }

    /** Returns the voters that were confirmed last. */
    List<String> voters() {
        return voters;
    }

    /** Returns the node that confirmed the voters, unless they may have changed since. */
    Optional<String> leader() {
        return isCurrent() ? leader : Optional.empty();
    }

    /** Returns whether the voters were confirmed after the last call of {@link #outdate}. */
    boolean isCurrent() {
        return answeredRound > outdatedRound;
    }

    /** Requires a new confirmation of the voters. */
    void outdate() {
        outdatedRound = round;
    }

    /** Counts these members as recovering until they hold everything that has been acknowledged so far. */
    void expectToCatchUp(Collection<String> members) {
        members.forEach(member -> recovering.put(member, new Backlog(round, OptionalLong.empty())));
        outdate();
    }

    /** Returns the members that have yet to catch up. */
    Set<String> recovering() {
        return recovering.keySet();
    }

    /** Asks the running nodes for whatever is not known. */
    void poll() {
        recovering.entrySet().removeIf(entry -> hasReached(entry.getKey(), entry.getValue().index));
        if (isCurrent()) {
            return;
        }
        long asked = ++round;
        machines.forEach(id -> access.administer(
                id,
                service -> service.members().whenDone(outcome -> {
                    if (outcome instanceof Outcome.Ok<Administration.Members>(var members) && asked > answeredRound) {
                        confirmed(asked, id, members);
                    }
                })));
    }

    private void confirmed(long asked, String by, Administration.Members members) {
        answeredRound = asked;
        leader = Optional.of(by);
        voters = members.voters();
        recovering.keySet().retainAll(voters);
        recovering.replaceAll((member, backlog) -> backlog.index.isEmpty() && asked > backlog.afterRound
                ? new Backlog(backlog.afterRound, OptionalLong.of(members.index()))
                : backlog);
    }

    private boolean hasReached(String member, OptionalLong index) {
        return machines.contains(member)
                && index.isPresent()
                && access.progress(member).orElse(-1) >= index.getAsLong();
    }

    /** Describes the voters and their progress, for the message of a failure. */
    String describe(Predicate<String> isUp) {
        var text = new StringBuilder("the voters were last confirmed as " + voters);
        machines.forEach(id -> {
            if (voters.contains(id) || isUp.test(id)) {
                var progress = access.progress(id);
                var state = progress.isPresent() ? "is at " + progress.getAsLong() : "is starting or recovering";
                text.append("; ").append(id).append(' ').append(isUp.test(id) ? state : "is down");
            }
        });
        return text.toString();
    }
}
