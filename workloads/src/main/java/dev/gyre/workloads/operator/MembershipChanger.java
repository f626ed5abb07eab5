package dev.gyre.workloads.operator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.nemesis.Nemesis;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.operator.Rescaler.Ending;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Moves a Raft group towards the wanted membership: all nodes except at most one. It has one request outstanding, and
 * repeats it at one node after another until the group confirms it. Each request is a pair of steps in the history.
 *
 * <p>A request that timed out may still take effect. A node therefore counts as absent from the first request to remove
 * it, and all absent nodes are added before another is removed.
 */
final class MembershipChanger {
    private final Operator operator;
    /** The nodes that may not be voters. */
    private final SortedSet<String> absent = new TreeSet<>();

    private Optional<String> excluded = Optional.empty();
    private boolean isRemovalConfirmed;
    private boolean isBusy;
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

    MembershipChanger(Operator operator) {
        this.operator = operator;
    }

    /** Sets the node that is not to be a member. The change follows after a pause. */
    void exclude(Optional<String> node) {
        excluded = node;
        isRemovalConfirmed = false;
        if (!isBusy) {
            isBusy = true;
            operator.later(this::advance);
        }
    }

    private void advance() {
        var missing = absent.stream()
                .filter(node -> !excluded.equals(Optional.of(node)))
                .findFirst();
        if (missing.isPresent()) {
            request(Change.ADD, missing.get());
        } else if (excluded.isPresent() && !isRemovalConfirmed) {
            absent.add(excluded.get());
            request(Change.REMOVE, excluded.get());
        } else {
            isBusy = false;
        }
    }

    private void request(Change change, String member) {
        var others = operator.target().live().stream()
                .filter(node -> !node.equals(member))
                .toList();
        if (others.isEmpty()) {
            operator.later(this::advance);
            return;
        }
        var asked = others.get(attempts++ % others.size());
        operator.record(new Nemesis.Step(change.step, true, member + " by " + asked));
        operator.ask(asked, Json.body(change.request).put("node", member), reply -> {
            reply.ifPresentOrElse(
                    body -> answered(change, member, body),
                    () -> end(change, Ending.UNKNOWN, Optional.of("no reply from " + asked + " in time")));
            operator.later(this::advance);
        });
    }

    private void answered(Change change, String member, ObjectNode reply) {
        if (reply.path("type").asText().equals("raft_members_ok")) {
            absent.addAll(operator.target().nodes());
            reply.path("voters").forEach(voter -> absent.remove(voter.asText()));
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
