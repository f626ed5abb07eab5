package dev.gyre.replica.thread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftProblem;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClientLoopTest {
    private final ScheduledExecutorService thread = mock(ScheduledExecutorService.class);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final ClientLoop first = ClientLoop.of(thread);
    private final ClientLoop second = ClientLoop.of(thread);
    private final Promise<String> reply = new Promise<>();

    @BeforeEach
    void collectTasks() {
        doAnswer(call -> tasks.add(call.getArgument(0))).when(thread).execute(any());
    }

    @AfterEach
    void release() {
        first.release();
        second.release();
    }

    @Test
    void connectionsOfOneThreadShareOneHandOverInEachDirection() {
        var one = first.newBridge().call(() -> reply);
        var other = second.newBridge().call(() -> reply.map(text -> text + "!"));
        assertThat(tasks).hasSize(1);
        tasks.remove().run();

        reply.complete(new Outcome.Ok<>("done"));
        assertThat(tasks).hasSize(1);
        tasks.remove().run();

        assertThat(one.join()).isEqualTo("done");
        assertThat(other.join()).isEqualTo("done!");
    }

    @Test
    void closingOneConnectionLeavesTheRequestsOfAnother() {
        var closed = first.newBridge();
        var abandoned = closed.call(Promise<String>::new);
        var other = second.newBridge().call(() -> reply);

        closed.end(RaftProblem.CLIENT_CLOSED.problem("closed"));
        reply.complete(new Outcome.Ok<>("done"));
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }

        assertThat(other.join()).isEqualTo("done");
        assertThat(abandoned.exceptionally(Throwable::getMessage).join()).contains("closed");
    }
}
