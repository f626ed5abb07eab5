package dev.gyre.stream.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BackgroundThreadTest {
    private static final Duration FOREVER = Duration.ofDays(1);

    private static BackgroundThread ended(BackgroundThread.Task task) throws InterruptedException {
        var thread = BackgroundThread.start("helper", task);
        assertThat(thread.join(FOREVER)).isTrue();
        return thread;
    }

    @Test
    void errorsAndCheckedExceptionsAreCausesOfAFailureThatNamesTheThread() throws InterruptedException {
        var error = new OutOfMemoryError("heap");
        var thread = ended(self -> {
            throw error;
        });
        assertThat(thread.hasFailed()).isTrue();
        assertThatThrownBy(thread::check)
                .hasMessageContaining("\"helper\" has died")
                .hasCause(error);
        assertThatThrownBy(ended(self -> {
                    throw new IOException("reset");
                })::check)
                .hasCauseInstanceOf(IOException.class);
    }

    @Test
    void uncheckedExceptionIsThrownAsItIs() throws InterruptedException {
        var failure = new IllegalArgumentException("no such topic");
        var thread = ended(self -> {
            throw failure;
        });
        assertThatThrownBy(thread::check).isSameAs(failure);
    }

    @Test
    void returningIsAFailureUnlessTheThreadIsClosed() throws InterruptedException {
        assertThatThrownBy(ended(self -> {})::check).hasMessageContaining("has ended before it was closed");
        assertThat(ended(BackgroundThread::close).hasFailed()).isFalse();
    }

    @Test
    void wakingAndClosingEndAPause() throws InterruptedException {
        var rounds = new Semaphore(0);
        var thread = BackgroundThread.start("helper", self -> {
            while (!self.isClosed()) {
                self.pause(FOREVER);
                rounds.release();
            }
            self.pause(FOREVER);
        });
        thread.wake();
        rounds.acquire();
        thread.close();
        assertThat(thread.join(FOREVER)).isTrue();
        assertThat(thread.hasFailed()).isFalse();
    }
}
