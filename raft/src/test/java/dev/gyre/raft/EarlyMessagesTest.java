package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.EarlyMessages.Early;
import dev.gyre.raft.wire.RaftWire;
import org.junit.jupiter.api.Test;

class EarlyMessagesTest {
    private final EarlyMessages early = new EarlyMessages();

    private static RaftWire.OfGroup heartbeat(long round) {
        return new RaftWire.RaftHeartbeat("raft", 3, 0, round, null, null);
    }

    private static RaftWire.OfGroup timeoutNow() {
        return new RaftWire.RaftTimeoutNow("raft", 3);
    }

    @Test
    void lastWordOfEachKindIsKeptInOrderOfArrival() {
        early.add("n1", heartbeat(1));
        early.add("n1", timeoutNow());
        early.add("n2", heartbeat(7));
        early.add("n1", heartbeat(2));

        assertThat(early.take())
                .containsExactly(
                        new Early("n1", timeoutNow()), new Early("n2", heartbeat(7)), new Early("n1", heartbeat(2)));
        assertThat(early.take()).isEmpty();
    }

    @Test
    void strangersDoNotFillTheMemory() {
        for (int i = 0; i < 1000; i++) {
            early.add("stranger" + i, heartbeat(1));
        }

        assertThat(early.take()).hasSize(64);
    }
}
