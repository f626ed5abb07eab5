package dev.gyre.raft.membership;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.group.Group;
import dev.gyre.raft.group.MembershipEditor;
import dev.gyre.raft.group.Promises;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The exchange of {@link GroupView}s and of single changes between the nodes. */
final class GroupSurveys {
    /** So many views fit into a small message. */
    private static final int PAGE_SIZE = 200;

    /** A node answers from memory. One that takes longer counts as down until the next survey. */
    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(2);

    /** The next survey finds a change that takes longer, such as the copy of a large state, still in progress. */
    private static final Duration EXCHANGE_TIMEOUT = Duration.ofSeconds(10);

    private final NodeContext<NodeRequest, ?> node;
    private final NavigableMap<String, Group<?>> groups;
    private Hosting hosting = Hosting.NONE;

    /** @param groups a view of the node's groups */
    GroupSurveys(NodeContext<NodeRequest, ?> node, NavigableMap<String, Group<?>> groups) {
        this.node = node;
        this.groups = groups;
    }

    void use(Hosting replacement) {
        hosting = replacement;
    }

    Hosting hosting() {
        return hosting;
    }

    /**
     * Asks this node, the members of its groups, and the joining node. The promise does not fail.
     *
     * @param isFirst whether the change begins with this census
     */
    Promise<Census> census(NodeChange change, boolean isFirst) {
        var nodes = new TreeSet<>(List.of(node.nodeId()));
        change.joining().ifPresent(nodes::add);
        groups.values().stream().filter(Group::isRunning).forEach(group -> nodes.addAll(group.knownMembers()));
        var census = new Census();
        return Promise.all(nodes.stream()
                        .map(other ->
                                survey(other, Optional.of(change).filter(it -> isFirst), new ArrayList<>(), census))
                        .toList())
                .map(all -> census);
    }

    private Promise<Boolean> survey(String other, Optional<NodeChange> begins, List<GroupView> views, Census census) {
        var request =
                new NodeRequest.Survey(views.isEmpty() ? "" : views.getLast().name(), begins);
        Promise<NodeRequest> reply = other.equals(node.nodeId())
                ? Promises.ok(page(request))
                : node.network().rpc(other, request, SURVEY_TIMEOUT);
        return reply.then(outcome -> {
            if (outcome instanceof Outcome.Ok<NodeRequest>(NodeRequest.Groups page)) {
                views.addAll(page.groups());
                if (page.hasMore()) {
                    return survey(other, Optional.empty(), views, census);
                }
                census.add(other, views, page.kinds());
            }
            return Promises.ok(true);
        });
    }

    /** Makes the host try the address of the joining node. Every node does so, because any may lead a group that stores it. */
    void introduce(NodeChange change) {
        try {
            change.joining()
                    .ifPresent(
                            id -> change.address().ifPresent(at -> node.peers().introduce(id, at)));
        } catch (IllegalArgumentException e) {
            throw new RpcError(ErrorCode.MALFORMED_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    NodeRequest.Groups page(NodeRequest.Survey request) {
        var views = new TreeMap<String, GroupView>();
        groups.tailMap(request.after(), false).values().stream()
                .limit(PAGE_SIZE + 1)
                .forEach(group -> views.put(group.name(), GroupView.of(group, hosting.kindOf(group.name()))));
        hosting.ownViews().stream()
                .filter(view -> view.name().compareTo(request.after()) > 0)
                .forEach(view -> views.put(view.name(), view));
        return new NodeRequest.Groups(
                views.values().stream().limit(PAGE_SIZE).toList(), hosting.kinds(), views.size() > PAGE_SIZE);
    }

    /** Sends a step to the leader of its group. */
    Promise<NodeRequest> send(ChangePlan.Step step) {
        var addresses = new TreeMap<String, String>();
        step.target().all().stream()
                .filter(member -> !step.expected().all().contains(member))
                .forEach(member -> node.peers().addressOf(member).ifPresent(at -> addresses.put(member, at)));
        var request = new NodeRequest.Exchange(step.group(), step.expected(), step.target(), addresses);
        return step.leader().equals(node.nodeId())
                ? exchange(request).withTimeout(node, EXCHANGE_TIMEOUT)
                : node.network().rpc(step.leader(), request, EXCHANGE_TIMEOUT);
    }

    Promise<NodeRequest> exchange(NodeRequest.Exchange request) {
        var group = groups.get(request.group());
        if (group == null) {
            return Promises.unavailable(RaftProblem.UNKNOWN_GROUP.problem(node.nodeId() + " does not run it any more"));
        }
        request.addresses().forEach(node.peers()::introduce);
        return new MembershipEditor(node, group)
                .exchange(request.expected(), request.target())
                .map(members -> new NodeRequest.Exchanged());
    }
}
