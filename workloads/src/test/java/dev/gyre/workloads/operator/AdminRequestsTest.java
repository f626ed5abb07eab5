package dev.gyre.workloads.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.nemesis.Agenda;
import dev.gyre.core.nemesis.FaultTarget;
import dev.gyre.core.nemesis.FaultType;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.simulation.Operators;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.json.Json;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the operator and its administrative requests, against nodes whose replies the test chooses. */
class AdminRequestsTest {
    private static final List<String> NODES = List.of("n0", "n1", "n2");
    private static final String TIMEOUT = "";
    private static final String CAUGHT_UP = "{'type':'raft_status_ok','appliedIndex':3,'problems':[]}";

    private record Request(String summary, Consumer<Optional<ObjectNode>> over) {}

    private final Timeline timeline = new Timeline();
    private final Rescaler.Target target = mock(Rescaler.Target.class);
    private final FaultTarget cluster = mock(FaultTarget.class);
    private final List<String> changes = new ArrayList<>();
    private final AdminRequests access = new AdminRequests(timeline, target, NODES);
    private final Queue<Request> requests = new ArrayDeque<>();

    @BeforeEach
    void collectRequests() {
        when(cluster.nodes()).thenReturn(NODES);
        when(cluster.agenda()).thenReturn(new Agenda(timeline));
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
        var operators =
                new Operators(cluster, action -> {}, step -> changes.add(step.fault() + " " + step.description()));
        operators.add(NODES, access);
        return operators.bind(Operators.named(name));
    }

    private void passTime() {
        long untilNanos = timeline.nowNanos() + 5_000_000_000L;
        while (timeline.runNext(untilNanos)) {}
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
    void removalThatMayHaveHappenedIsSettledAndUndoneBeforeTheNext() throws Exception {
        var fault = fault(Faults.MEMBERSHIP);
        fault.inject(cluster, List.of("n0"));
        answer("n1: raft_remove_member n0", "{'type':'error','code':11}");
        answer("n2: raft_remove_member n0", "{'type':'error','code':13}");
        fault.heal(cluster, List.of("n0"));
        fault.inject(cluster, List.of("n1"));

        answer("n1: raft_remove_member n0", "{'type':'error','code':11}");
        answer("n2: raft_remove_member n0", "{'type':'error','code':22}");
        answer("n1: raft_add_member n0", "{'type':'raft_members_ok','voters':['n0','n1','n2']}");
        // A copy of the first removal takes effect only now.
        answer("n2: raft_remove_member n1", "{'type':'raft_members_ok','voters':['n2']}");
        answer("n1: raft_add_member n0", "{'type':'raft_members_ok','voters':['n0','n2']}");

        passTime();
        assertThat(requests).isEmpty();
    }

    @Test
    void removalThatAPausedNodeCarriesOutLateIsUndone() throws Exception {
        var fault = fault(Faults.MEMBERSHIP);
        fault.inject(cluster, List.of("n0"));
        answer("n1: raft_remove_member n0", TIMEOUT);
        fault.heal(cluster, List.of("n0"));
        answer("n1: raft_status", TIMEOUT);
        answer("n1: raft_status", CAUGHT_UP);

        answer("n2: raft_remove_member n0", "{'type':'error','code':22}");
        answer("n1: raft_add_member n0", "{'type':'raft_members_ok','voters':['n0','n1','n2']}");
        passTime();
        assertThat(requests).isEmpty();
        assertThat(changes)
                .containsExactly(
                        "remove-member n0", "remove-member committed", "add-member n0", "add-member committed");
    }

    @Test
    void refusedRemovalIsGivenUpWhenItsFaultEnds() throws Exception {
        var fault = fault(Faults.MEMBERSHIP);
        fault.inject(cluster, List.of("n0"));
        answer("n1: raft_remove_member n0", "{'type':'error','code':11}");
        fault.heal(cluster, List.of("n0"));

        passTime();
        assertThat(requests).isEmpty();
        assertThat(changes).containsExactly("remove-member n0", "remove-member refused");
    }

    @Test
    void processIsWipedOnlyWhenEveryNodeHasCaughtUpSinceItsOwnWipe() throws Exception {
        NODES.forEach(access::wiped);
        var fault = fault(Faults.WIPE);
        answer("n0: raft_status", CAUGHT_UP);
        answer("n1: raft_status", CAUGHT_UP);
        answer("n2: raft_status", "{'type':'raft_status_ok','appliedIndex':0,'problems':[]}");
        passTime();
        assertThat(fault.inject(cluster, List.of("n0"))).startsWith("skipped: n2");
        answer("n2: raft_status", CAUGHT_UP);
        passTime();
        assertThat(fault.inject(cluster, List.of("n0"))).isEqualTo("[n0]");

        answer("n0: raft_status", "{'type':'raft_status_ok','appliedIndex':3,'problems':['n0 lacks entries']}");
        passTime();
        assertThat(fault.inject(cluster, List.of("n1"))).startsWith("skipped: n0");
        verify(cluster).wipe(any());
    }
}
