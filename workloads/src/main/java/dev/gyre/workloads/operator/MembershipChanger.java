package dev.gyre.workloads.operator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.nemesis.Nemesis;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.operator.Rescaler.Ending;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Moves a Raft group towards the wanted membership: all nodes except at most one. It repeats each request
 * at one node after another until the group confirms it. Each request is a pair of steps in the history.
 *
 * <p>A request that timed out may still take effect. A node therefore counts as absent from the first request to remove
 * it, and all absent nodes are added before another is removed. It counts as absent again when the
 * node that has left the request unanswered is back. If changes may overlap, a removal does not wait for
 * the last of these, so that the group has an addition and a removal to deal with at once.
 */
final class MembershipChanger {
    private final Operator operator;
    /** The nodes that may not be voters. */
    private final SortedSet<String> absent = new TreeSet<>();

    private Optional<String> excluded = Optional.empty();
    private boolean isRemovalConfirmed;
    private final List<Lane> lanes;
    private int attempts;

    private enum Change {
        ADD(OperatorFaults.ADD_MEMBER, "raft_add_member"),
        REMOVE(OperatorFaults.REMOVE_MEMBER, "raft_remove_member");

        private final String step;
        private final String request;

        Change(String step, String request) {
            this.step = step;
            this.request = request;
        }
    }

    /** A sequence of requests, of which one is outstanding at a time. */
    private static final class Lane {
        final Set<Change> changes;
        boolean isBusy;
        Optional<String> pendingMember = Optional.empty();

        Lane(Change... changes) {
            this.changes = EnumSet.copyOf(List.of(changes));
        }
    }

    MembershipChanger(Operator operator) {
        this.operator = operator;
        this.lanes = operator.mayOverlap()
                ? List.of(new Lane(Change.ADD), new Lane(Change.REMOVE))
                : List.of(new Lane(Change.values()));
    }

    boolean overlaps() {
        return lanes.size() > 1;
    }

    /** Sets the node that is not to be a member. The change follows after a pause. */
    void exclude(Optional<String> node) {
        excluded = node;
        isRemovalConfirmed = false;
        wakeLanes();
    }

    private void wakeLanes() {
        for (var lane : lanes) {
            if (!lane.isBusy) {
                lane.isBusy = true;
                operator.later(() -> advance(lane));
            }
        }
    }

    private void advance(Lane lane) {
        var missing = absent.stream()
                .filter(node -> !excluded.equals(Optional.of(node)))
                .toList();
        var added = missing.stream().filter(this::hasNoRequest).findFirst();
        var removed = excluded.filter(node -> !isRemovalConfirmed && missing.size() <= 1 && hasNoRequest(node));
        if (lane.changes.contains(Change.ADD) && added.isPresent()) {
            request(lane, Change.ADD, added.get());
        } else if (lane.changes.contains(Change.REMOVE) && removed.isPresent()) {
            absent.add(removed.get());
            request(lane, Change.REMOVE, removed.get());
        } else {
            lane.isBusy = false;
        }
    }

    private boolean hasNoRequest(String node) {
        return lanes.stream().noneMatch(lane -> lane.pendingMember.equals(Optional.of(node)));
    }

    private void request(Lane lane, Change change, String member) {
        var others = operator.target().live().stream()
                .filter(node -> !node.equals(member))
                .toList();
        if (others.isEmpty()) {
            operator.later(() -> advance(lane));
            return;
        }
        var asked = others.get(attempts++ % others.size());
        lane.pendingMember = Optional.of(member);
        operator.record(new Nemesis.Step(change.step, true, member + " by " + asked));
        operator.ask(asked, Json.body(change.request).put("node", member), reply -> {
            reply.ifPresentOrElse(
                    body -> answered(change, member, body),
                    () -> end(change, Ending.UNKNOWN, Optional.of("no reply from " + asked + " in time")));
            if (reply.isEmpty() && change == Change.REMOVE) {
                operator.afterPendingRequests(asked, () -> {
                    absent.add(member);
                    wakeLanes();
                });
            }
            lane.pendingMember = Optional.empty();
            operator.later(() -> advance(lane));
            wakeLanes();
        });
    }

    private void answered(Change change, String member, ObjectNode reply) {
        if (reply.path("type").asText().equals("raft_members_ok")) {
            var others = new TreeSet<>(operator.target().nodes());
            reply.path("voters").forEach(voter -> others.remove(voter.asText()));
            if (!overlaps()) { // otherwise a voter may have been removed since
                absent.clear();
            }
            absent.addAll(others);
            confirm(change, member);
            end(change, Ending.COMMITTED, Optional.empty());
            return;
        }
        var code = Operator.errorCode(reply);
        if (code.equals(Optional.of(ErrorCode.PRECONDITION_FAILED))) {
            confirm(change, member); // the membership already is as requested
        }
        end(
                change,
                code.filter(ErrorCode::definite).isPresent() ? Ending.REFUSED : Ending.UNKNOWN,
                Optional.of(code.map(it -> it + ": " + reply.path("text").asText())
                        .orElse("the reply is neither raft_members_ok nor an error with a code")));
    }

    private void confirm(Change change, String member) {
        if (change == Change.ADD) {
            absent.remove(member);
        } else if (excluded.equals(Optional.of(member))) {
            isRemovalConfirmed = true;
        }
    }

    private void end(Change change, Ending ending, Optional<String> error) {
        operator.record(new Nemesis.Step(change.step, false, ending.label(), error));
    }
}
