package dev.gyre.stream.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Sweep;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how an intake merges the streams of several senders. */
class IntakeTest {
    private static Intake intake(int edges) {
        return new Intake(0, edges, List.of(0, 1), IntakeKind.FROM_SOURCES, (edge, sender, records) -> {});
    }

    private static List<Item> all(Intake intake) {
        var items = new ArrayList<Item>();
        for (var item = intake.poll(); item != null; item = intake.poll()) {
            items.add(item);
        }
        return items;
    }

    @Test
    void whenAllSendersAreIdleTimeGoesOnToTheLatestEpoch() {
        var intake = intake(1);
        intake.offer(0, 0, new Item.Epoch(24));
        intake.offer(0, 1, new Item.Epoch(94));
        intake.offer(0, 1, new Item.Idle());
        intake.offer(0, 0, new Item.Idle());
        assertThat(all(intake)).containsExactly(new Item.Epoch(24), new Item.Epoch(94), new Item.Idle());
    }

    /** Senders on a shared edge relay the same watermarks, so one that is behind will still catch up. */
    @Test
    void idleSendersThatHearTheSameGoAsFarAsTheLastOfThem() {
        var intake = intake(1);
        intake.goTogether(0);
        intake.offer(0, 0, new Item.Epoch(24));
        intake.offer(0, 1, new Item.Epoch(94));
        intake.offer(0, 1, new Item.Idle());
        intake.offer(0, 0, new Item.Idle());
        assertThat(all(intake)).containsExactly(new Item.Epoch(24), new Item.Idle());
    }

    @Test
    void senderThatIsThroughIsNotWaitedForAndSaysNothingOfOthers() {
        var intake = intake(1);
        intake.offer(0, 0, new Item.Epoch(Long.MAX_VALUE));
        intake.offer(0, 1, new Item.Epoch(10));
        intake.offer(0, 1, new Item.Idle());
        assertThat(all(intake)).containsExactly(new Item.Epoch(10), new Item.Idle());
        assertThat(intake.frontierBeforeEnd()).isEqualTo(10);
        intake.offer(0, 1, new Item.Epoch(Long.MAX_VALUE));
        assertThat(all(intake)).containsExactly(new Item.Epoch(Long.MAX_VALUE));
        assertThat(intake.frontierBeforeEnd()).isEqualTo(10);
    }

    /** Sinks finish their files at the end. The last snapshot would otherwise leave them open, and never commit them. */
    @Test
    void barrierThatFollowsTheEndDoesNotOvertakeIt() {
        var intake = intake(1);
        var barrier = new Item.Barrier(1, 7);
        intake.offer(0, 0, new Item.End());
        intake.offer(0, 0, barrier);
        assertThat(all(intake)).isEmpty();
        intake.offer(0, 1, new Item.End());
        intake.offer(0, 1, barrier);
        assertThat(all(intake)).containsExactly(new Item.Epoch(Long.MAX_VALUE), new Item.End(), barrier);
    }

    /** See {@link IntakeRun}. */
    @Test
    @Sweep
    void nothingFollowsTheFinalWatermarkWhicheverSenderIsIdle() {
        Seeds.of(1000, 10_000).forEach(IntakeRun::check);
    }
}
