package dev.gyre.stream.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.node.JobMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the transport between two nodes over links with small windows. */
class LinkTransportTest extends TwoTransports {
    private static final int EDGE = 4;
    private static final int WINDOW = SmallLinks.RECORDS_AN_ITEM * SmallLinks.ITEMS_A_WINDOW;

    LinkTransportTest() {
        super(SmallLinks.byReference(SmallLinks.SETTINGS));
    }

    private static void sendBatch(FrameTransport transport, long generation, int from, int to) {
        var batch = new Batch();
        for (int i = from; i < to; i++) {
            batch.add(i, 0, i, 0);
        }
        transport.send(1, new Frame.Channel(generation, EDGE, batch));
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).toList();
    }

    @Test
    void creditComesBackOnlyWhenRecordsAreConsumed() {
        creditComesBack(transport -> sendBatch(transport, 1, 0, 20));
    }

    private void creditComesBack(Consumer<FrameTransport> sendTwenty) {
        run("slow-disk", run -> {
            begin(run, 0, 0, 1);
            begin(run, 0, 1, 1);
            at(run, 1, 0, sendTwenty);
            run.after(Duration.ofSeconds(2), () -> {
                var before = List.copyOf(end(1).items);
                run.check(() -> assertThat(before).isEqualTo(numbers(WINDOW)));
            });
            at(run, 3, 1, transport -> transport.consumed(EDGE, 0, SmallLinks.RECORDS_AN_ITEM));
            run.whenSettled(() ->
                    run.check(() -> assertThat(end(1).items).isEqualTo(numbers(WINDOW + SmallLinks.RECORDS_AN_ITEM))));
        });
    }

    @Test
    void whatFollowsRecordsThatWaitDoesNotOvertakeThem() {
        run("duplicate", run -> {
            begin(run, 0, 0, 1);
            begin(run, 0, 1, 1);
            at(run, 1, 0, transport -> {
                sendBatch(transport, 1, 0, 20);
                transport.send(1, new Frame.Channel(1, EDGE, new Item.End()));
                transport.send(1, new Frame.Channel(1, EDGE + 1, new Item.Idle()));
            });
            at(run, 3, 1, transport -> transport.consumed(EDGE, 0, WINDOW));
            at(run, 5, 1, transport -> transport.consumed(EDGE, 0, WINDOW));
            run.whenSettled(() -> run.check(() -> {
                assertThat(end(1).items.get(WINDOW)).as("another channel").isEqualTo("Idle[]");
                var others = new ArrayList<>(end(1).items);
                others.remove("Idle[]");
                var expected = new ArrayList<>(numbers(20));
                expected.add("End[]");
                assertThat(others).isEqualTo(expected);
            }));
        });
    }

    @Test
    void newGenerationGivesBackTheCreditOfWhatIsOver() {
        run("slow-disk", run -> {
            begin(run, 0, 0, 1);
            begin(run, 0, 1, 1);
            at(run, 1, 0, transport -> sendBatch(transport, 1, 100, 120));
            begin(run, 2, 0, 2);
            begin(run, 2, 1, 2);
            run.after(Duration.ofSeconds(2), () -> end(1).items.clear());
            at(run, 3, 0, transport -> sendBatch(transport, 2, 0, WINDOW));
            run.whenSettled(() -> run.check(() -> assertThat(end(1).items).isEqualTo(numbers(WINDOW))));
        });
    }

    private void secondLife(SimulationRun<JobMessage> run) {
        begin(run, 0, 0, 1);
        begin(run, 0, 1, 1);
        at(run, 1, 0, transport -> sendBatch(transport, 1, 100, 103));
        run.after(Duration.ofMillis(1500), () -> run.inject(new Fault.Crash("n1")));
        run.after(Duration.ofMillis(1600), () -> run.inject(new Fault.Restart("n1")));
        run.after(Duration.ofMillis(1700), () -> lives.put(1, 2L));
    }

    @Test
    void generationBeginsWithTheLivesThatAreKnown() {
        run("slow-disk", run -> {
            secondLife(run);
            begin(run, 2, 0, 2);
            at(run, 2, 0, transport -> sendBatch(transport, 2, 0, WINDOW));
            begin(run, 3, 1, 2);
            run.whenSettled(() -> run.check(() -> {
                assertThat(end(1).items).isEqualTo(numbers(WINDOW));
                assertThat(end(0).lost).as("generations lost").doesNotContain(2L);
            }));
        });
    }

    @Test
    void generationIsLostWhenAPeerIsAnotherOne() {
        run("slow-disk", run -> {
            secondLife(run);
            begin(run, 2, 1, 1);
            run.whenSettled(() -> run.check(
                    () -> assertThat(end(0).lost).as("generations lost").contains(1L)));
        });
    }
}
