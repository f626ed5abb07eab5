package dev.gyre.raft.group;

import static dev.gyre.raft.core.RaftCore.NO_CHUNK_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.core.Message;
import dev.gyre.raft.core.Position;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeferredSendsTest {
    @Test
    void messagesWaitForTheirWriteAndOnlyTheLastAcknowledgementIsSent() {
        List<Message<String>> sent = new ArrayList<>();
        var deferred = new DeferredSends<String>((message, chunkId) -> sent.add(message));
        var first = new Message.AppendAck<String>("b", "a", 1, 4);
        var second = new Message.AppendAck<String>("b", "a", 1, 6);
        var vote = new Message.VoteReply<String>("b", "c", 2, true);
        deferred.add(0, List.of(vote), NO_CHUNK_ID);
        assertThat(sent).containsExactly(vote);
        deferred.add(1, List.of(first), NO_CHUNK_ID);
        deferred.add(2, List.of(second, vote), NO_CHUNK_ID);
        deferred.add(3, List.of(first), NO_CHUNK_ID);
        deferred.release(0);
        assertThat(sent).hasSize(1);
        deferred.release(2);
        assertThat(sent).containsExactly(vote, second, vote);
        deferred.release(3);
        assertThat(sent).containsExactly(vote, second, vote, first);
        deferred.add(3, List.of(second), NO_CHUNK_ID);
        assertThat(sent).hasSize(5);
    }

    @Test
    void answersToSnapshotChunksKeepTheirIds() {
        List<Long> sent = new ArrayList<>();
        var deferred = new DeferredSends<String>((message, chunkId) -> sent.add(chunkId));
        var answer = new Message.InstallSnapshotAck<String>("b", "a", 1, new Position(5, 1), 4);

        deferred.add(0, List.of(answer), 7);
        deferred.add(1, List.of(answer), 8);
        deferred.add(1, List.of(answer), 9);
        deferred.release(1);

        assertThat(sent).containsExactly(7L, 8L, 9L);
    }
}
