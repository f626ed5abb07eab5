package dev.gyre.stream.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.KeyedStream;
import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.Trigger;
import dev.gyre.stream.api.Windows;
import dev.gyre.stream.testing.Message;
import dev.gyre.stream.testing.OperatorKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The treatment of late records and of idle input by the operators with one input. */
class LateRecordsTest {
    private static final long DAY = Duration.ofDays(1).toNanos();
    private static final String DELETE = "delete";

    /** Feeds one key of an operator, and lists its output as {@code value@time}. */
    private static final class Script {
        private final OperatorKit<String, Object> kit;
        private final long key;
        private final List<Message> received = new ArrayList<>();

        Script(Function<KeyedStream<Long, String>, KeyedStream<?, ?>> operator) {
            kit = OperatorKit.<Long, String, Object>keyed(
                    in -> operator.apply(in).map(String::valueOf));
            key = kit.keyOf(0, 0);
        }

        Script send(String value, long time) {
            kit.send(key, value, time);
            return this;
        }

        Script watermark(long time) {
            kit.epoch(time);
            received.addAll(kit.run());
            return this;
        }

        Script idle() {
            kit.sendLocal(Message.idle());
            kit.sendRemote(Message.idle());
            return this;
        }

        List<String> output() {
            received.addAll(kit.run());
            return received.stream()
                    .filter(Message.Data.class::isInstance)
                    .map(Message.Data.class::cast)
                    .map(data -> data.value() + "@" + data.time())
                    .toList();
        }
    }

    private static Script table() {
        return new Script(in -> in.asTable("rows", row -> Optional.of(row).filter(value -> !value.equals(DELETE)))
                .changes());
    }

    private static Script early(Windows windows) {
        return new Script(in -> in.window(windows)
                .aggregate("windows", Aggregate.toList(), Trigger.everyRecords(1))
                .changes()
                .map(Change::row)
                .map(update -> update.value() + (update.isFinal() ? " final" : "")));
    }

    @Test
    void lateUpdateReplacesAnOlderRowJustAfterTheWatermarkButNotANewerOne() {
        var table = table().send("a", 10).watermark(20).send("newer", 15).send("older", 12);
        assertThat(table.output()).containsExactly("+a@10", "a -> newer@21");
    }

    @Test
    void deletionKeepsOlderUpdatesAwayForADay() {
        var table = table().send("a", 10).send(DELETE, 20).watermark(DAY + 19).send("too old", 15);
        assertThat(table.output()).containsExactly("+a@10", "-a@20");
        assertThat(table.watermark(DAY + 20).send("back", 15).output()).endsWith("+back@" + (DAY + 21));
    }

    @Test
    void rowThatWasInsertedAgainKeepsItsVersion() {
        var table = table().send(DELETE, 10).send("a", 20).watermark(2 * DAY).send("older", 15);
        assertThat(table.output()).containsExactly("+a@20");
    }

    @Test
    void idleInputReleasesTheLastUpdate() {
        var table = table().send("a", 10).watermark(9);
        assertThat(table.output()).isEmpty();
        assertThat(table.idle().output()).containsExactly("+a@10");
    }

    @Test
    void lateRecordIsAddedToARunningAggregate() {
        var counts = new Script(in -> in.aggregate("counts", Aggregate.count()).changes());
        assertThat(counts.send("a", 10).watermark(20).send("b", 5).output()).containsExactly("+1@10", "1 -> 2@21");
    }

    @Test
    void lateRecordPassesDeduplicationWithItsOwnTimeIfItsKeyIsNew() {
        var once = new Script(in -> in.deduplicate("once"));
        assertThat(once.watermark(20).send("a", 10).send("b", 5).output()).containsExactly("a@10");
    }

    @Test
    void lateRecordCountsOnlyInOpenWindows() {
        var windows =
                early(Windows.tumbling(Duration.ofNanos(100))).send("a", 110).watermark(150);
        windows.send("open", 120).send("closed", 90).watermark(199);
        assertThat(windows.output()).containsExactly("[a]@110", "[a, open]@151", "[a, open] final@199");
    }

    @Test
    void lateRecordCanExtendASessionButNotStartOne() {
        var sessions =
                early(Windows.session(Duration.ofNanos(100))).send("a", 110).watermark(150);
        sessions.send("inside", 120)
                .send("before", 100)
                .watermark(230)
                .send("after", 225)
                .watermark(999);
        assertThat(sessions.output()).containsExactly("[a]@110", "[a, inside]@151", "[a, inside] final@219");
    }
}
