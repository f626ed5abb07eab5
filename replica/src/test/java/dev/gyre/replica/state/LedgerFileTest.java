package dev.gyre.replica.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.raft.session.SessionRequest;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.JsonProtocol;
import dev.gyre.replica.wire.Notice;
import dev.gyre.testsupport.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LedgerFileTest {
    private static final Ledger.Settings SETTINGS =
            new Ledger.Settings(new JsonProtocol(EntryCodec.bytes(), EntryCodec.bytes()), 50_000);

    @TempDir
    Path folder;

    private final Ledger ledger = new Ledger(SETTINGS);

    private LedgerFile file() {
        return new LedgerFile(Optional.of(folder));
    }

    private byte[] storeLarge(LedgerFile file) throws IOException {
        ledger.counters.isBinary = true;
        for (int i = 0; i < 1000; i++) {
            ledger.schedule(new TimerTable.Pending("timer" + i, i, new byte[100]));
        }
        return file.store(ledger, 1);
    }

    private void change(Random random) {
        long session = Math.max(1, ledger.counters.lastSession - random.nextInt(5));
        var bytes = new byte[random.nextInt(300)];
        random.nextBytes(bytes);
        long index = ++ledger.counters.index;
        switch (random.nextInt(8)) {
            case 0 -> ledger.open(ledger.counters.lastSession + 1);
            case 1 -> ledger.close(session);
            case 2 -> ledger.keepAlive(session);
            case 3 ->
                ledger.advanceTo(ledger.timeNanos()
                        + random.nextLong(Duration.ofMinutes(20).toNanos()));
            case 4 -> ledger.schedule(new TimerTable.Pending("timer" + random.nextInt(100), index, bytes));
            case 5 -> ledger.cancel("timer" + random.nextInt(100));
            case 6 -> ledger.publish(new Notice(index, "topic", bytes));
            default -> {
                long sequence = 1L + random.nextInt(9);
                ledger.apply(
                        new SessionRequest(session, sequence, random.nextLong(sequence)),
                        () -> new Answer.Applied(index, bytes));
            }
        }
    }

    @Test
    @Slow
    void everyCommitLoadsExactlyEvenIfALaterOneIsUnfinished() throws IOException {
        var random = new Random(1);
        var file = file();
        var committed = storeLarge(file);
        for (int index = 2; index < 200; index++) {
            var expected = LedgerFormat.encode(ledger);
            for (int changes = random.nextInt(100); changes > 0; changes--) {
                change(random);
            }
            var next = file.store(ledger, index);
            assertThat(LedgerFormat.encode(file().load(committed, SETTINGS))).isEqualTo(expected);
            file.deleteUnused();
            committed = next;
        }
        assertThat(folder.toFile().list()).hasSize(1).doesNotContain("ledger-1");
    }

    @Test
    void commitWritesOnlyItsChanges() throws IOException {
        var file = file();
        storeLarge(file);
        long before = Files.size(folder.resolve("ledger-1"));
        ledger.cancel("timer7");

        assertThat(file.store(ledger, 2)).hasSizeLessThan(20);
        assertThat(Files.size(folder.resolve("ledger-1")) - before).isBetween(1L, 200L);
    }

    @Test
    void damagedTruncatedOrMissingFileIsReportedWithTheRemedy() throws IOException {
        var metadata = storeLarge(file());
        var path = folder.resolve("ledger-1");
        var bytes = Files.readAllBytes(path);
        bytes[500] ^= 1;
        for (var content : List.of(bytes, Arrays.copyOf(bytes, 3))) {
            Files.write(path, content);
            assertThatThrownBy(() -> file().load(metadata, SETTINGS))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(path.toString(), "Put the whole data folder back");
        }
        Files.delete(path);
        assertThatThrownBy(() -> file().load(metadata, SETTINGS)).hasMessageContaining("ledger-1 is missing");
    }

    @Test
    void newCopyAtTheSameIndexLeavesTheCommittedFileIntact() throws IOException {
        var file = file();
        var committed = storeLarge(file);
        var expected = LedgerFormat.encode(ledger);

        ledger.schedule(new TimerTable.Pending("large", 0, new byte[2 * expected.length]));
        file.store(ledger, 1);

        assertThat(LedgerFormat.encode(file().load(committed, SETTINGS))).isEqualTo(expected);
    }
}
