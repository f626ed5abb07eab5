package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.gyre.core.EventSender;
import dev.gyre.core.Monitoring;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.core.Timer;
import dev.gyre.core.Timers;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.raft.wire.Entries;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A service that needs its time for each entry, on a node whose clock this test sets. */
@SuppressWarnings("unchecked") // of mocks
class SlowStateMachineTest {
    private static final long MILLI = 1_000_000;
    private static final long HEARTBEAT = 40 * MILLI;
    private static final RaftOptions<byte[]> OPTIONS = RaftOptions.of(EntryCodec.bytes());

    private final NodeContext<RaftWire, Runnable> node = mock();
    private final ArrayDeque<Runnable> signals = new ArrayDeque<>();
    private long now;
    private long entryNanos = MILLI / 5;
    private final ProposalRouter<byte[]> proposals = mock();
    private int entryBytes = 1;
    private boolean goesOn;
    private long lastIndex;
    private ApplyAndEventQueue<byte[]> delivery;
    private ApplyLagAdmissionControl admission;

    @BeforeEach
    void start() {
        Timers<Runnable> timers = mock();
        when(timers.after(any(), any())).thenReturn(mock(Timer.class));
        when(node.timers()).thenReturn(timers);
        when(node.signals()).thenReturn(signals::add);
        when(node.nowNanos()).thenAnswer(call -> now);
        when(node.memoryBytes()).thenReturn(1L << 30);
        when(node.nodeId()).thenReturn("n2");
        EventSender<RaftEvent<byte[]>> service = event -> signals.add(() -> now += entryNanos);
        var part = new GroupMultiplexer(node);
        delivery = new ApplyAndEventQueue<>(
                service,
                new ApplyAndEventQueue.World(
                        part, new GroupCounters(new GroupMeters(Monitoring.NONE, "raft", 0)), new ApplyRate(HEARTBEAT)),
                () -> proposals,
                () -> goesOn = true,
                snapshot -> new Promise<>());
        admission = new ApplyLagAdmissionControl(part, OPTIONS, delivery);
    }

    private void commit(int count) {
        List<Entry<Proposal<byte[]>>> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(new Entry.Data<>(
                    ++lastIndex, 1, new Proposal<>("n0", lastIndex, new byte[1], new byte[1]), entryBytes));
        }
        delivery.entries(entries);
    }

    /** What a node does between two looks at its messages and timers. */
    private void turn() {
        goesOn = false;
        delivery.pump();
        for (var signal = signals.poll(); signal != null; signal = signals.poll()) {
            signal.run();
        }
    }

    @Test
    void nodeIsNeverKeptFromItsHeartbeatsForLong() {
        commit(20_000);
        long longest = 0;
        int turns = 0;
        do {
            long begun = now;
            turn();
            longest = Math.max(longest, now - begun);
            now += MILLI; // messages
            turns++;
        } while (goesOn);
        assertThat(delivery.unapplied()).isZero();
        assertThat(longest).isLessThan(HEARTBEAT / 4);
        assertThat(turns).as("half of the time is for entries").isLessThan(20_000 / 5 + 100);
    }

    @Test
    void entriesAreAppliedHoweverManyProposalsAreRefused() {
        entryNanos = 100;
        commit(100);
        for (int i = 0; i < 20_000; i++) {
            delivery.tellFirst(new RaftEvent.ProposalFailed<>(new byte[1], "behind"));
        }
        turn();
        assertThat(delivery.unapplied()).isLessThan(100);
        assertThat(goesOn).isTrue();
    }

    @Test
    void slowEntriesWaitUntilTheMessagesOfTheTurnAreTaken() {
        for (int i = 0; i < 10; i++) {
            commit(1);
            turn();
        }
        commit(1);
        delivery.pumpBehindStep();
        assertThat(delivery.unapplied()).isOne();
        assertThat(goesOn).isTrue();
    }

    @Test
    void nodeThatIsBehindRefusesWhatItCouldNotAnswerSoonUntilItHasCaughtUp() {
        commit(20_000);
        assertThat(admission.refusal()).as("nothing is known of it yet").isEmpty();
        while (now < 200 * MILLI) {
            turn();
        }
        assertThat(admission.refusal())
                .hasValueSatisfying(why -> assertThat(why)
                        .contains("n2 is behind with applying", "the oldest for 20", "Nothing was done"));
        assertThat(admission.load().lag().toMillis()).isBetween(200L, 210L);
        assertThat(admission.load().refused()).isEqualTo(1);
        do {
            turn();
        } while (goesOn);
        assertThat(admission.refusal()).isEmpty();
        assertThat(admission.load().lag()).isZero();
    }

    @Test
    void pauseOfTheProcessIsNotTakenForASlowStateMachine() {
        entryNanos = MILLI / 1_000;
        for (int i = 0; i < 100; i++) {
            commit(100);
            turn();
        }
        commit(10_000);
        now += 2_000 * MILLI;
        assertThat(admission.refusal()).isEmpty();
    }

    @Test
    void readAtANodeThatCatchesUpIsToldByHowMuchItIsBehind() {
        assertThat(admission.whyNoRead()).contains("no leader has confirmed");
        commit(10);
        turn();
        admission.heard(new RaftWire.RaftAppend(
                "raft", 1, new Position(10, 1), 5_010, Entries.of(List.of(), OPTIONS.codec()), null, null));
        assertThat(admission.whyNoRead()).contains("n2 is behind: it has applied up to entry 10, and 5000 more");
    }

    @Test
    void oneEventThatWasHeldUpDoesNotShortenTheRoundsOfAFastService() {
        var rate = new ApplyRate(HEARTBEAT);
        for (int i = 0; i < 50; i++) {
            rate.taken(64, 0, 6_400, false);
        }

        rate.taken(1, 0, 500_000, false);

        assertThat(rate.roundMax(1)).isGreaterThan(64);
        assertThat(rate.isSlow()).isFalse();
    }

    @Test
    void followerThatIsASnapshotIntervalBehindTakesNoEntriesUntilItHasAppliedSome() {
        var append = new RaftWire.RaftAppend(
                "raft",
                1,
                new Position(10, 1),
                10,
                Entries.of(List.of(new Entry.NoOp<>(11, 1)), OPTIONS.codec()),
                null,
                null);
        entryNanos = 100 * MILLI;
        entryBytes = 1 << 20;
        commit(150);
        assertThat(admission.isTooMuch(append)).as("it may be fast").isFalse();
        while (delivery.unapplied() > 70) {
            turn();
        }
        assertThat(admission.isTooMuch(append)).isTrue();
        while (delivery.unapplied() > 60) {
            turn();
        }
        assertThat(admission.isTooMuch(append)).isFalse();
    }
}
