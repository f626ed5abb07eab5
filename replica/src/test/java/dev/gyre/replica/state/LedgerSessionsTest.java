package dev.gyre.replica.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.session.SessionRequest;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.replica.legacy.Suspect;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Call;
import dev.gyre.replica.wire.Format;
import dev.gyre.replica.wire.JsonProtocol;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The owners and the expiry of the sessions in a ledger. */
class LedgerSessionsTest {
    private static final Ledger.Settings SETTINGS =
            new Ledger.Settings(new JsonProtocol(EntryCodec.bytes(), EntryCodec.bytes()), 1000);
    private static final long LATER_NANOS = Duration.ofDays(1).toNanos();

    private static Ledger ledger(int format, int sessions) {
        var ledger = new Ledger(SETTINGS);
        ledger.counters.isBinary = true;
        ledger.upgrade(format);
        IntStream.rangeClosed(1, sessions).forEach(ledger::open);
        return ledger;
    }

    @ParameterizedTest
    @ValueSource(ints = {256, 8192})
    void sessionsThatAreDueTogetherExpireInPortions(int count) {
        var ledger = ledger(Format.CURRENT, count);
        ledger.claim(count, 7);
        var portions = new ArrayList<Integer>();
        while (ledger.sessions().nextExpiryNanos() <= LATER_NANOS) {
            portions.add(ledger.advanceTo(LATER_NANOS).size());
        }

        assertThat(portions).containsOnly(128).hasSize(count / 128);
        assertThat(ledger.owners()).isEmpty();
        assertThat(ledger(Format.BASE, count).advanceTo(LATER_NANOS)).hasSize(count);
    }

    @Test
    void ledgerThatIsStoredBetweenARefusedCallAndItsDecisionKeepsPostponing() {
        var ledger = ledger(Format.CURRENT, 1);
        ledger.counters.isPostponing = true;
        ledger.counters.lastDecisionIndex = 7;

        var copy = LedgerFormat.decode(LedgerFormat.encode(ledger), SETTINGS);

        assertThat(copy.counters.isPostponing).isTrue();
        assertThat(copy.counters.lastDecisionIndex).isEqualTo(7);
    }

    @Test
    void ownersAreInTheStoredLedgerAndInItsChanges() {
        var ledger = ledger(Format.CURRENT, 3);
        ledger.claim(1, 7);
        ledger.claim(3, 7);
        var copy = LedgerFormat.decode(LedgerFormat.encode(ledger), SETTINGS);
        ledger.recordChanges();
        ledger.claim(2, 8);
        ledger.close(3);

        copy.replay(ByteBuffer.wrap(ledger.changes().orElseThrow()));

        assertThat(copy.counters.uses(Format.CURRENT)).isTrue();
        assertThat(copy.owners()).isEqualTo(Map.of(1L, 7L, 2L, 8L));
    }

    @Test
    void guaranteesAreInTheStoredLedgerAndInItsChanges() {
        long hourNanos = Duration.ofHours(1).toNanos();
        var ledger = ledger(Format.CURRENT, 3);
        ledger.pin(1);
        ledger.setSessionTimeout(hourNanos / 60);
        var copy = LedgerFormat.decode(LedgerFormat.encode(ledger), SETTINGS);
        ledger.recordChanges();
        ledger.pin(2);
        ledger.advanceTo(hourNanos / 2);
        ledger.keepAlive(2);
        ledger.apply(new SessionRequest(3, 1, 0), Answer.Expired::new);

        copy.replay(ByteBuffer.wrap(ledger.changes().orElseThrow()));

        assertThat(LedgerFormat.encode(copy)).isEqualTo(LedgerFormat.encode(ledger));
        assertThat(copy.evictable()).contains(3L);
        assertThat(copy.advanceTo(hourNanos + 1)).containsExactly(1L);
        assertThat(copy.advanceTo(2 * hourNanos)).containsExactly(2L, 3L);
    }

    @Test
    void earlierFormatHasNoGuarantees() {
        var ledger = ledger(Format.EXACT_VALUES, 2);
        ledger.pin(1);
        ledger.advanceTo(2);

        assertThat(ledger.evictable()).contains(1L);
        assertThat(ledger.setSessionTimeout(1)).containsExactly(1L, 2L);
    }

    @Test
    void storedLedgerKeepsTheCommandsThatAreYetToBeRefused() {
        var ledger = ledger(Format.CURRENT, 1);
        var suspect = new Suspect(new Call(9, 2), "an exception");
        ledger.counters.lastDecisionIndex = 5;
        ledger.counters.suspects.put(suspect.place(), suspect);

        var copy = LedgerFormat.decode(LedgerFormat.encode(ledger), SETTINGS);

        assertThat(copy.counters.suspects).isEqualTo(Map.of(suspect.place(), suspect));
        assertThat(copy.counters.lastDecisionIndex).isEqualTo(5);
    }
}
