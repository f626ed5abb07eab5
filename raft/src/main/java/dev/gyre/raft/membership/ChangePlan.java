package dev.gyre.raft.membership;

import dev.gyre.core.Problem;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.membership.GroupView.Standing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The changes of groups that a {@link NodeChange} still requires, according to a {@link Census}. A plan depends on nothing
 * else, so a change that was interrupted is continued by making a new one. These are its rules:
 *
 * <ul>
 *   <li>A leaving node leaves every group. If it votes, its place goes to the joining node, or else to a learner, or else
 *       to the node with the fewest groups. Both happen in one step, so that a repetition adds no second node. A group
 *       shrinks only if no other node runs it.
 *   <li>A joining node that replaces none joins each group that has all other nodes, or is {@linkplain #isShort short of
 *       voters}, provided that it runs the group.
 * </ul>
 */
final class ChangePlan {
    /** More voters make commits slower, and hardly make a group safer. The workers of a large job are learners. */
    private static final int VOTERS_MAX = 5;

    /** A change of one group's members, and the leader that can make it. */
    record Step(String leader, String group, Membership expected, Membership target) {}

    /**
     * The groups with a role of their own.
     *
     * @param home the group whose members are the nodes of the cluster
     * @param main the main group, which a node leaves only after all others
     * @param isExcluded tests for the groups whose members are changed elsewhere
     * @param takesLearners tests for the groups that have every node, at least as a learner
     */
    record Roles(String home, Optional<String> main, Predicate<String> isExcluded, Predicate<String> takesLearners) {}

    private final NodeChange change;
    private final Census census;
    private final Roles roles;
    private final List<String> cluster;
    private final Map<String, Integer> loads = new TreeMap<>();
    private final List<Step> steps = new ArrayList<>();
    private final SortedMap<String, List<Problem>> obstacles = new TreeMap<>();
    private final List<String> skipped = new ArrayList<>();

    ChangePlan(NodeChange change, Census census, Roles roles) {
        this.change = change;
        this.census = census;
        this.roles = roles;
        cluster = census.membersOf(roles.home()).orElse(Membership.NONE).all();
        census.groups().forEach(known -> known.view().members().voters().forEach(this::addLoad));
        census.groups().stream()
                .filter(known -> !roles.isExcluded().test(known.view().name()))
                .forEach(this::plan);
    }

    /** Returns whether a group survives no failure only because it has lost a voter. Nobody gains from two voters. */
    static boolean isShort(Membership members, int nodes) {
        return members.voters().size() == 2 && nodes > 2;
    }

    List<Step> steps() {
        return steps;
    }

    /** Returns why groups that need a change, or may need one, cannot be changed now. */
    SortedMap<String, List<Problem>> obstacles() {
        return obstacles;
    }

    /** Returns the groups that the joining node would join if it ran them. */
    List<String> skipped() {
        return skipped;
    }

    private void addLoad(String node) {
        loads.merge(node, 1, Integer::sum);
    }

    private void plan(Census.Known known) {
        var view = known.view();
        if (view.standing() == Standing.STARTING) {
            if (!census.nodesWith(view.name()).stream().allMatch(change::concerns)) {
                block(view, RaftProblem.GROUP_STARTING.problem("it has yet to start"));
            }
            return;
        }
        var target = targetOf(view);
        boolean isConcerned = view.members().all().stream().anyMatch(change::concerns);
        if (view.standing() == Standing.CHANGING && (isConcerned || target.isPresent())) {
            // The leader cancels the addition of the leaving node, instead of waiting for its end.
            change.leaving()
                    .filter(view.members().learners()::contains)
                    .flatMap(learner -> isMain(view) ? Optional.of(withoutNode(view.members(), learner)) : target)
                    .ifPresent(members -> steps.add(new Step(known.node(), view.name(), view.members(), members)));
            block(view, RaftProblem.GROUP_CHANGE_IN_PROGRESS.problem("its members are being changed"));
        } else if (view.standing() == Standing.LEADING) {
            target.ifPresent(members -> steps.add(new Step(known.node(), view.name(), view.members(), members)));
        } else if (target.isPresent()) {
            block(
                    view,
                    RaftProblem.NO_LEADER.problem("it has no leader. Start a majority of "
                            + view.members().voters() + ", or delete the group"));
        }
    }

    private void block(GroupView view, Problem reason) {
        obstacles.putIfAbsent(view.name(), List.of(reason));
    }

    private Optional<Membership> targetOf(GroupView view) {
        if (change.leaving().isEmpty()) {
            return change.joining().flatMap(node -> with(node, view));
        }
        return change.leaving()
                .filter(node -> view.members().all().contains(node) && !isMain(view))
                .flatMap(node -> without(node, view));
    }

    private boolean isMain(GroupView view) {
        return roles.main().equals(Optional.of(view.name()));
    }

    private Optional<Membership> with(String node, GroupView view) {
        var members = view.members();
        var others = cluster.stream().filter(other -> !other.equals(node)).toList();
        boolean isWanted =
                (!members.all().isEmpty() && members.all().containsAll(others)) || isShort(members, others.size() + 1);
        if (members.isVoter(node)
                || members.all().isEmpty()
                || !(isWanted || roles.takesLearners().test(view.name()))) {
            return Optional.empty();
        }
        if (!census.hasAnswered(node)) {
            block(view, silent(node));
        } else if (!runs(node, view)) {
            skipped.add(view.name());
        } else if (isWanted
                && (members.voters().size() < VOTERS_MAX || roles.main().equals(Optional.of(roles.home())))) {
            return Optional.of(withVoter(members, node));
        } else if (!members.learners().contains(node)) {
            return Optional.of(withLearner(members, node));
        }
        return Optional.empty();
    }

    private Optional<Membership> without(String node, GroupView view) {
        var members = view.members();
        var rest = withoutNode(members, node);
        var successor = change.joining().filter(other -> !members.isVoter(other));
        if (successor.isPresent() && !runs(successor.get(), view)) {
            block(view, census.hasAnswered(successor.get()) ? notRun(successor.get(), view) : silent(successor.get()));
            return Optional.empty();
        }
        if (!members.isVoter(node)) {
            return Optional.of(successor.map(other -> withLearner(rest, other)).orElse(rest));
        }
        // If the joining node votes already, it has taken the place in an earlier attempt.
        var substitute = change.joining().isPresent() ? successor : substituteIn(view);
        var unheard = cluster.stream()
                .filter(other -> !members.isVoter(other) && !census.hasAnswered(other))
                .findFirst();
        if (substitute.isEmpty() && change.joining().isEmpty() && rest.voters().size() < 3 && unheard.isPresent()) {
            block(view, silent(unheard.get())); // it may run the group, which would otherwise survive no failure
            return Optional.empty();
        }
        if (substitute.isEmpty() && rest.voters().isEmpty()) {
            block(
                    view,
                    RaftProblem.GROUP_CHANGE_INVALID.problem(node
                            + " is its only voter, and no other node runs it. Add it at another node, or delete it"));
            return Optional.empty();
        }
        substitute.ifPresent(this::addLoad);
        return Optional.of(substitute.map(other -> withVoter(rest, other)).orElse(rest));
    }

    private Optional<String> substituteIn(GroupView view) {
        var members = view.members();
        return Stream.concat(members.learners().stream(), cluster.stream())
                .filter(node -> !members.isVoter(node) && runs(node, view))
                .min(Comparator.<String, Boolean>comparing(
                                node -> !members.learners().contains(node))
                        .thenComparing(node -> loads.getOrDefault(node, 0))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** Only the voters of the main group start the groups of a kind. */
    private boolean runs(String node, GroupView view) {
        return view.kind().isEmpty()
                ? census.has(node, view.name())
                : census.hosts(node, view.kind())
                        && roles.main()
                                .flatMap(census::membersOf)
                                .filter(main -> main.isVoter(node))
                                .isPresent();
    }

    private static Problem silent(String node) {
        return RaftProblem.NEW_MEMBER_SILENT.problem(node + " does not answer. Start it");
    }

    private static Problem notRun(String node, GroupView view) {
        return RaftProblem.GROUP_NOT_HOSTED.problem(
                view.kind().isEmpty()
                        ? node + " does not run it. Add it in the program of that node"
                        : node + " does not host groups of the kind \"" + view.kind()
                                + "\". Call hostGroups for it in the program of that node");
    }

    private static Membership withVoter(Membership members, String node) {
        return new Membership(plus(members.voters(), node), List.of(), except(members.learners(), node));
    }

    private static Membership withoutNode(Membership members, String node) {
        return new Membership(except(members.voters(), node), List.of(), except(members.learners(), node));
    }

    private static Membership withLearner(Membership members, String node) {
        return new Membership(members.voters(), List.of(), plus(members.learners(), node));
    }

    private static List<String> plus(List<String> nodes, String node) {
        return Stream.concat(nodes.stream(), Stream.of(node)).toList();
    }

    private static List<String> except(List<String> nodes, String node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }
}
