package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.simulation.ScriptedNodes.Puppet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InvariantsTest {
    private static final Invariants<Puppet> NONE = Invariants.of(Puppet.class);
    private static final Invariants<Puppet> ONE = NONE.always("holds", it -> true);

    private static BrokenInvariant failureOf(ScriptedNodes nodes) {
        assertThat(nodes.failures).hasSize(1);
        return (BrokenInvariant) nodes.failures.getFirst();
    }

    @Test
    void failureNamesTheFirstStepThatBrokeTheInvariant() {
        var nodes = new ScriptedNodes(NONE.always("low term", it -> it.term < 2));
        var node = nodes.start("n0");
        for (int i = 0; i < 3; i++) {
            nodes.runMillis(1);
            nodes.step(node, it -> it.term++);
        }
        assertThat(failureOf(nodes).atNanos()).isEqualTo(2_000_000);
        assertThat(failureOf(nodes))
                .hasMessage("The invariant \"low term\" broke at 0.002000 s in a step of n0 (handled cue from c1):"
                        + " it is false for {log=0 elements, term=2}");
    }

    @Test
    void volatileValueMayFallOnlyInARestart() {
        var nodes = new ScriptedNodes(NONE.neverDecreases("term", it -> it.term));
        var node = nodes.start("n0");
        nodes.step(node, it -> it.term = 5);
        node.crash();
        node.start();
        assertThat(nodes.failures).isEmpty();
        nodes.step(node, it -> it.term--);
        assertThat(failureOf(nodes).invariant()).isEqualTo("term");
    }

    @Test
    void storedValueMayLoseOnlyWhatWasUnsyncedOrWiped() {
        var nodes = new ScriptedNodes(NONE.neverDecreasesAcrossRestarts("term", it -> it.term));
        var node = nodes.start("n0");
        for (int i = 0; i < 40; i++) {
            node.failSyncs(true);
            nodes.step(node, Puppet::writeNextTerm);
            nodes.step(node, Puppet::sync);
            nodes.runMillis(i % 2 * 100L);
            node.crash();
            node.start();
        }
        assertThat(ScriptedNodes.service(node).term).isBetween(1L, 39L);
        node.wipe();
        node.start();
        assertThat(nodes.failures).isEmpty();

        nodes.step(node, it -> it.term = 77);
        node.killProcess();
        node.start();
        assertThat(failureOf(nodes)).hasMessageContaining("77");
    }

    @Test
    void decisionOutlivesItsNodeAndLaterChangesToItsValue() {
        var nodes = new ScriptedNodes(NONE.agreeOn("log", it -> it.term == 0 ? Map.of() : Map.of(it.term, it.log)));
        var first = nodes.start("n0");
        nodes.step(first, it -> it.term = 1);
        nodes.step(first, it -> it.term = 0);
        nodes.step(first, it -> it.log.add("late"));
        first.wipe();
        var second = nodes.start("n1");
        nodes.step(second, it -> it.term = 1);
        assertThat(nodes.failures).isEmpty();
        nodes.step(second, it -> it.log.add("late"));
        assertThat(failureOf(nodes).nodes()).containsExactly("n1", "n0");
    }

    @Test
    void logsMayDifferInLengthButNotInContent() {
        var nodes = new ScriptedNodes(NONE.agreeOnPrefix("log", it -> it.log));
        nodes.step(nodes.start("n0"), it -> it.log.addAll(List.of(new byte[] {1}, new byte[] {2})));
        var second = nodes.start("n1");
        nodes.step(second, it -> it.log.add(new byte[] {1}));
        assertThat(nodes.failures).isEmpty();
        nodes.step(second, it -> it.log.add(new byte[] {3}));
        assertThat(failureOf(nodes)).hasMessageContainingAll("[2]", "[3]");
    }

    @Test
    void longLogIsRevisitedInPortions() {
        var nodes = new ScriptedNodes(NONE.agreeOnPrefix("log", it -> it.log));
        var node = nodes.start("n0");
        nodes.step(node, it -> it.log.addAll(Collections.nCopies(640, "old")));
        for (int i = 0; i < 10; i++) {
            assertThat(nodes.failures).isEmpty();
            nodes.step(node, it -> it.log.set(639, "new"));
        }
        assertThat(failureOf(nodes)).hasMessageContaining("639");
    }

    @Test
    void jointConditionSeesPausedNodesButNotCrashedOnes() {
        var nodes = new ScriptedNodes(NONE.together(
                "one token",
                all -> all.values().stream().mapToLong(it -> it.term).sum() <= 1));
        var crashed = nodes.start("n0");
        nodes.step(crashed, it -> it.term = 1);
        crashed.crash();
        var paused = nodes.start("n1");
        nodes.step(paused, it -> it.term = 1);
        paused.pause();
        nodes.step(nodes.start("n2"), it -> it.term = 1);
        assertThat(failureOf(nodes).nodes()).containsExactly("n2", "n1");
    }

    @Test
    void functionThatThrowsBreaksItsInvariantAtItsLine() {
        var nodes = new ScriptedNodes(NONE.always("first", it -> it.log.get(0).equals("a")));
        nodes.start("n0");
        assertThat(failureOf(nodes)).hasCauseInstanceOf(IndexOutOfBoundsException.class);
        assertThat(UserFrames.of(failureOf(nodes)))
                .map(StackTraceElement::getFileName)
                .containsExactly("InvariantsTest.java");
    }

    static class Declaring {
        static Invariants<Puppet> invariants() {
            return ONE;
        }
    }

    static final class Inheriting extends Declaring {}

    static final class NotStatic {
        Invariants<Puppet> invariants() {
            return NONE;
        }
    }

    @Test
    void declarationIsFoundInASuperclass() {
        assertThat(Invariants.declaredBy(Inheriting.class)).containsSame(ONE);
        assertThat(Invariants.declaredBy(Puppet.class)).isEmpty();
    }

    @Test
    void mistakesAreRefused() {
        var simulation = Simulation.<RaftNode.Vote, Void>of(RaftNode.Vote.class, node -> (event, network) -> {});
        assertThatIllegalArgumentException()
                .isThrownBy(() -> simulation.invariants(NONE))
                .withMessageContaining("Puppet");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Invariants.declaredBy(NotStatic.class))
                .withMessageContaining("NotStatic");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NONE.always("twice", it -> true).always("twice", it -> true))
                .withMessageContaining("twice");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ScriptedNodes(Invariants.of(String.class)).start("n0"))
                .withMessageContainingAll("String", "Puppet");
    }

    /** The node of the example in the Javadoc. Each one considers itself the leader of the first term. */
    static final class RaftNode implements Service<RaftNode.Vote, Void> {
        record Vote() {}

        final String id;
        final List<String> log = new ArrayList<>();
        final boolean isLeader = true;
        final long term = 1;
        final int committed = 0;
        final int applied = 0;

        RaftNode(NodeContext<Vote, Void> node) {
            id = node.nodeId();
        }

        static Invariants<RaftNode> invariants() {
            return Invariants.of(RaftNode.class)
                    .always("applies only committed entries", node -> node.applied <= node.committed)
                    .neverDecreases("commit index", node -> node.committed)
                    .neverDecreasesAcrossRestarts("term", node -> node.term)
                    .agreeOn("leader of each term", node -> node.isLeader ? Map.of(node.term, node.id) : Map.of())
                    .agreeOnPrefix("committed entries", node -> node.log.subList(0, node.committed));
        }

        @Override
        public void step(Event<Vote, Void> event, Network<Vote> network) {}
    }

    @Test
    void twoLeadersOfOneTermFailARunWithoutAnyClient() {
        assertThatThrownBy(
                        () -> Simulation.of(RaftNode.Vote.class, RaftNode::new).run(1, run -> {}))
                .cause()
                .isInstanceOfSatisfying(
                        BrokenInvariant.class,
                        broken -> assertThat(broken.invariant()).isEqualTo("leader of each term"));
    }
}
