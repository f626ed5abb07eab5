package dev.gyre.workloads.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.nemesis.FaultType;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.json.Json;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the faults that send administrative requests, against nodes whose replies the test chooses. */
class OperatorTest {
    private static final List<String> NODES = List.of("n0", "n1", "n2");
    private static final String TIMEOUT = "";
    private static final String CAUGHT_UP = "{'type':'raft_status_ok','appliedIndex':3,'problems':[]}";

    private record Request(String summary, Consumer<Optional<ObjectNode>> over) {}

    private final Timeline timeline = new Timeline();
    private final Operator.Target target = mock(Operator.Target.class);
    private final Queue<Request> requests = new ArrayDeque<>();

    @BeforeEach
    void collectRequests() {
        when(target.nodes()).thenReturn(NODES);
        when(target.live()).thenReturn(NODES);
        doAnswer(call -> {
                    ObjectNode body = call.getArgument(1);
                    var summary = call.getArgument(0) + ": " + body.path("type").asText() + " "
                            + body.path("node").asText();
                    return requests.add(new Request(summary.strip(), call.getArgument(3)));
                })
                .when(target)
                .ask(any(), any(), anyLong(), any());
    }

    private FaultType fault(String name) {
        return fault(name, false);
    }

    private FaultType fault(String name, boolean mayOverlap) {
        return ((OperatorFault) OperatorFaults.named(name))
                .forRun(new Operator(name, timeline, target, mayOverlap, step -> {}));
    }

    private void passTime() {
        while (timeline.runNext(Long.MAX_VALUE)) {}
    }

    /** Expects a request, and answers it. */
    private void answer(String expected, String reply) throws Exception {
        passTime();
        var request = requests.remove();
        assertThat(request.summary()).isEqualTo(expected);
        request.over()
                .accept(
                        reply.equals(TIMEOUT)
                                ? Optional.empty()
                                : Optional.of((ObjectNode) Json.parse(reply.replace('\'', '"'))));
    }

    @Test
    void nodeThatMayHaveBeenRemovedIsAddedBeforeTheNextIsRemoved() throws Exception {
        var fault = fault(OperatorFaults.MEMBERSHIP);
        fault.inject(target, List.of("n0"));
        answer("n1: raft_remove_member n0", "{'type':'error','code':11}");
        answer("n2: raft_remove_member n0", TIMEOUT);
        fault.heal(target, List.of("n0"));
        fault.inject(target, List.of("n1"));

        answer("n2: raft_status", CAUGHT_UP);
        answer("n1: raft_add_member n0", "{'type':'error','code':22}");
        // The removal that timed out takes effect only now.
        answer("n2: raft_remove_member n1", "{'type':'raft_members_ok','voters':['n2']}");
        answer("n1: raft_add_member n0", "{'type':'raft_members_ok','voters':['n0','n2']}");

        passTime();
        assertThat(requests).isEmpty();
    }

    @Test
    void removalThatAPausedNodeCarriesOutLateIsUndone() throws Exception {
        var fault = fault(OperatorFaults.MEMBERSHIP);
        fault.inject(target, List.of("n0"));
        answer("n1: raft_remove_member n0", TIMEOUT);
        fault.heal(target, List.of("n0"));
        answer("n1: raft_status", TIMEOUT);
        answer("n2: raft_add_member n0", "{'type':'error','code':22}");

        answer("n1: raft_status", CAUGHT_UP);

        answer("n1: raft_add_member n0", "{'type':'raft_members_ok','voters':['n0','n1','n2']}");
        passTime();
        assertThat(requests).isEmpty();
    }

    @Test
    void overlappingRemovalDoesNotWaitForAnAdditionWhoseLateReplyMisleadsNobody() throws Exception {
        var fault = fault(OperatorFaults.MEMBERSHIP, true);
        fault.inject(target, List.of("n0"));
        answer("n1: raft_remove_member n0", "{'type':'raft_members_ok','voters':['n1','n2']}");
        passTime();
        fault.heal(target, List.of("n0"));
        fault.inject(target, List.of("n1"));
        passTime();
        assertThat(requests).hasSize(2);

        requests.add(requests.remove());
        answer("n0: raft_remove_member n1", "{'type':'raft_members_ok','voters':['n0','n2']}");
        answer("n2: raft_add_member n0", "{'type':'raft_members_ok','voters':['n0','n1','n2']}");
        fault.heal(target, List.of("n1"));

        answer("n2: raft_add_member n1", "{'type':'raft_members_ok','voters':['n0','n1','n2']}");
        passTime();
        assertThat(requests).isEmpty();
    }

    @Test
    void processIsWipedOnlyWhenEveryNodeHasCaughtUpSinceItsOwnWipe() throws Exception {
        var fault = fault(OperatorFaults.WIPE);
        answer("n0: raft_status", CAUGHT_UP);
        answer("n1: raft_status", CAUGHT_UP);
        answer("n2: raft_status", "{'type':'raft_status_ok','appliedIndex':0,'problems':[]}");
        assertThat(fault.inject(target, List.of("n0"))).startsWith("skipped: n2");
        answer("n2: raft_status", CAUGHT_UP);
        assertThat(fault.inject(target, List.of("n0"))).isEqualTo("[n0]");

        answer("n0: raft_status", "{'type':'raft_status_ok','appliedIndex':3,'problems':['n0 lacks entries']}");
        assertThat(fault.inject(target, List.of("n1"))).startsWith("skipped: n0");
        verify(target).wipe(any());
    }
}
