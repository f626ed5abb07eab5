package dev.gyre.replica.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.raft.session.SessionRequest;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Call;
import dev.gyre.replica.wire.Command;
import dev.gyre.replica.wire.Owner;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private static final int OPEN_SESSIONS = 100;
    private static final long THROWN_SEQUENCE = 5;
    private static final Duration ROLLBACK = Duration.ofSeconds(2);

    private long nowNanos;
    private long index;
    private long token;
    private final Throttle throttle = new Throttle(() -> nowNanos);

    private void apply(Entry.Operation operation, Wire reply) {
        throttle.applied(++index, operation, new Outcome.Ok<>(reply), OPEN_SESSIONS);
    }

    private void succeed(long session, int times) {
        var request =
                new Entry.Commands(new SessionRequest(session, 1, 0), Owner.NONE, true, 1, List.of(), new Object[0]);
        for (int i = 0; i < times; i++) {
            apply(
                    new Entry.Turn(List.of(request)),
                    new Wire.TurnAnswers(List.of(Wire.Answers.of(new Answer.Applied(1, new byte[0])))));
        }
    }

    private void rollBack(long session, Duration untilLed) {
        throttle.refused(new SessionRequest(session, THROWN_SEQUENCE, 0), "it has thrown", nowNanos);
        nowNanos += ROLLBACK.toNanos();
        apply(new Entry.Refuse(new Call(index, 1), "", List.of(), true), new Wire.Done());
        nowNanos += untilLed.toNanos();
        throttle.ledWith(++token);
    }

    private void rollBack(long... sessions) {
        for (long session : sessions) {
            rollBack(session, Duration.ZERO);
        }
    }

    private int admitted(long session, long first, int count, boolean isOrdered) {
        var commands = Collections.<Command>nCopies(count, new Command.Sent(new byte[0]));
        return throttle.admitted(new Wire.Submit(Wire.MAIN, session, first, 0, isOrdered, commands));
    }

    private boolean isServed(long session) {
        return admitted(session, THROWN_SEQUENCE + 1, 1, true) == 1;
    }

    @Test
    void pauseLastsFourTimesAsLongAsItsRollbacks() {
        rollBack(1, 1);
        nowNanos += 8 * ROLLBACK.toNanos() - 1;
        assertThat(isServed(1)).isFalse();
        nowNanos++;
        assertThat(isServed(1)).isTrue();
    }

    @Test
    void timeWithoutALeaderIsNotChargedToTheClient() {
        rollBack(1);
        rollBack(1, Duration.ofHours(1));
        assertThat(isServed(1)).isFalse();
        nowNanos += Duration.ofSeconds(20).toNanos();
        assertThat(isServed(1)).isTrue();
    }

    @Test
    void waitForALaterDecisionOfOneOutageIsNotChargedEither() {
        var command = new SessionRequest(1, THROWN_SEQUENCE, 0);
        throttle.refused(command, "it has thrown", nowNanos);
        long haltedNanos = nowNanos;
        nowNanos += Duration.ofHours(1).toNanos();
        throttle.refused(command, "it has thrown", haltedNanos);
        throttle.ledWith(1);
        assertThat(isServed(1)).isFalse();
        nowNanos += Duration.ofSeconds(4).toNanos();
        assertThat(isServed(1)).isTrue();
    }

    @Test
    void sessionThatIsHeldBackStillGetsItsStoredAnswers() {
        rollBack(1, 1);
        assertThat(admitted(1, THROWN_SEQUENCE - 2, 10, true)).isEqualTo(3);
        assertThat(admitted(1, THROWN_SEQUENCE, 1, false)).isOne();
        assertThat(admitted(1, THROWN_SEQUENCE - 1, 1, false)).isZero();
    }

    @Test
    void requiredRankRisesAboveEachOffenderButSparesEstablishedSessions() {
        succeed(2, 1);
        succeed(3, 3);
        succeed(4, 16);
        succeed(5, 1000);

        rollBack(1, 6);
        assertThat(List.of(isServed(7), isServed(2))).containsExactly(false, true);
        rollBack(2);
        assertThat(isServed(3)).isTrue();
        rollBack(5);
        assertThat(List.of(isServed(3), isServed(4), isServed(5))).containsExactly(false, true, false);
    }

    @Test
    void sessionsThatHaveExpiredAreForgotten() {
        rollBack(1);
        assertThat(throttle.thrownBy(1)).isOne();
        for (long session = 2; session <= 2 * OPEN_SESSIONS + 1; session++) {
            succeed(session, 1);
        }
        assertThat(throttle.thrownBy(1)).isZero();
    }
}
