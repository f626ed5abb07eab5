package dev.gyre.raft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.raft.RaftEvent;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Runs the example in the Javadoc of this package. */
@EveryCommit
class ReplicatedPageTest {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    sealed interface Msg {
        record Add(long amount) implements Msg {}

        record Read() implements Msg {}

        record Value(long value) implements Msg {}
    }

    record Counter(AtomicLong sum) implements StateMachine<Msg> {
        @Override
        public boolean isRead(Msg request) {
            return request instanceof Msg.Read;
        }

        @Override
        public Msg serve(Msg request) {
            return new Msg.Value(request instanceof Msg.Add(var amount) ? sum.addAndGet(amount) : sum.get());
        }
    }

    static ReplicatedNode<Msg, Counter> replica(NodeContext<Msg, RaftEvent<Command<Msg>>> node) {
        return new ReplicatedNode<>(node, Msg.class, Counter.class, new Counter(new AtomicLong()));
    }

    @Test
    @Sweep
    void eachAcknowledgedAdditionCountsOnceUnderAllUsualFaults() {
        var seeds = Seeds.of(2, 20);
        Simulation.of(Msg.class, ReplicatedPageTest::replica)
                .nemesis("all")
                .sweep(seeds.first(), seeds.count(), run -> {
                    var client = run.client();
                    var acknowledged = new AtomicLong();
                    var attempted = new AtomicLong();
                    run.every(Duration.ofMillis(200), () -> {
                        attempted.incrementAndGet();
                        client.call(run.anyNode(), new Msg.Add(1), PATIENCE).whenDone(outcome -> {
                            if (outcome instanceof Outcome.Ok) {
                                acknowledged.incrementAndGet();
                            }
                        });
                    });
                    run.whenSettled(() -> {
                        long least = acknowledged.get();
                        var reply = client.call(run.anyNode(), new Msg.Read(), PATIENCE);
                        run.check(() -> assertThat(((Msg.Value) reply.outcome().orThrow()).value())
                                .isPositive()
                                .isBetween(least, attempted.get()));
                    });
                });
    }
}
