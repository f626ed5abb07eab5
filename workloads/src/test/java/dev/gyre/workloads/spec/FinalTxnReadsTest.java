package dev.gyre.workloads.spec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.checker.elle.RegisterOp;
import java.util.List;
import org.junit.jupiter.api.Test;

class FinalTxnReadsTest {
    @Test
    void oneWorkerOfEachNodeReadsEveryWrittenKeyInShortTransactions() {
        var settings = new Workloads.Settings(List.of("n0", "n1"), Topology.LINE);
        var reads = new FinalTxnReads<>(new RwRegisterTxnDialect(settings.models()), settings);
        for (var key : List.of("1", "2", "3", "4", "5", "1")) {
            reads.note(new Transaction<>(List.of(RegisterOp.read("9"), RegisterOp.write(key, 1)), false));
        }
        for (int worker = 0; worker < 2; worker++) {
            assertThat(reads.next(worker).orElseThrow().parts())
                    .extracting(RegisterOp::key)
                    .containsExactly("1", "2", "3", "4");
            assertThat(reads.next(worker)).contains(new Transaction<>(List.of(RegisterOp.read("5")), true));
            assertThat(reads.next(worker)).isEmpty();
        }
        assertThat(reads.next(2)).isEmpty();
    }
}
