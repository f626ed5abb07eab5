package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.hosted.RowStorage;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.io.Serial;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Random;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the rows in Flink's RocksDB backend, from an operator that does nothing else. */
@Slow
class RowStateTest {
    private static final int GROUPS = 4;

    /** Several of the batches in which Flink's iterator reads. */
    private static final int ROWS = 700;

    @Test
    @Sweep
    void passReturnsEachRemainingRowOnceWhileOthersAreDeleted(@TempDir Path folder) throws Exception {
        try (var flink = new FlinkCluster()) {
            Seeds.of(1, 5).forEach(seed -> {
                var environment = Backend.DISK.environment(1, folder).setMaxParallelism(GROUPS);
                environment.configure(new Configuration().set(RestartStrategyOptions.RESTART_STRATEGY, "none"));
                environment.getCheckpointConfig().disableCheckpointing();
                environment.fromData(seed).keyBy(record -> 0, Types.INT).transform("check", Types.LONG, new Check());
                flink.awaitEnd(flink.start(environment.getStreamGraph()));
            });
        }
    }

    private static final class Check extends AbstractStreamOperator<Long>
            implements OneInputStreamOperator<Long, Long> {
        @Serial
        private static final long serialVersionUID = 1L;

        @Override
        public void processElement(StreamRecord<Long> seed) {
            var random = new Random(seed.getValue());
            var rows = new RowState(getKeyedStateBackend(), GROUPS);
            for (long range = 1; range <= 20; range++) {
                check(rows, random.nextInt(GROUPS), range, random);
            }
        }
    }

    /** Returns a key of 4 to 303 bytes, so that both forms of the length occur. */
    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES + number % 300).putInt(number).array();
    }

    private static void check(RowStorage rows, int group, long range, Random random) {
        var live = new HashSet<Integer>();
        for (int number = 0; number < ROWS; number++) {
            rows.put(group, range, key(number), key(number + 1));
            live.add(number);
        }
        var seen = new HashSet<Integer>();
        var pass = rows.scan(group, range);
        for (var row = pass.next(); row != null; row = pass.next()) {
            int number = ByteBuffer.wrap(row.getKey()).getInt();
            assertThat(live).as("the rows that exist").contains(number);
            assertThat(seen.add(number)).as("row %d is new", number).isTrue();
            assertThat(row.getValue()).isEqualTo(key(number + 1));
            int deleted = random.nextBoolean() ? number : random.nextInt(ROWS);
            rows.remove(group, range, key(deleted));
            live.remove(deleted);
            assertThat(rows.get((group + 1) % GROUPS, range, key(number))).isNull();
        }
        assertThat(seen).containsAll(live);
    }
}
