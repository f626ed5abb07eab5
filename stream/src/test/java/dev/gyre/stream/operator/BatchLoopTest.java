package dev.gyre.stream.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.exchange.Batch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchLoopTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void feedsPartOfABatchAndNamesTheRecordThatFails(boolean hasLongKeys) {
        var batch = hasLongKeys ? Batch.withLongKeys(true) : new Batch();
        var values = List.of("before", "good", "bad", "behind");
        for (int i = 0; i < values.size(); i++) {
            batch.addLongKey(1000 + i, 10 + i, values.get(i), 20 + i);
        }
        var taken = new ArrayList<List<Object>>();
        var loop = new BatchLoop.Loop(new Operator(new Recorder()) {
            @Override
            public void record(Object key, int hash, Object value, long time) {
                if (value.equals("bad")) {
                    throw new IllegalStateException("refused");
                }
                taken.add(List.of(key, hash, value, time));
            }
        });

        assertThatThrownBy(() -> loop.feed(batch, 1, 4))
                .isInstanceOfSatisfying(
                        RecordFailure.class,
                        failure -> assertThat(failure.record()).isEqualTo("bad"));
        assertThat(taken).containsExactly(List.of(1001L, 11, "good", 21L));
    }
}
