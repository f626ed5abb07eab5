package dev.gyre.raft.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a kill, the commit that a state on disk returns may be only in the page cache. */
class StateHolderTest {
    private static final long RECOVERED_INDEX = 7;

    @TempDir
    Path folder;

    private final State.OnDisk disk = mock(State.OnDisk.class);

    private StateHolder recovered() throws IOException {
        when(disk.folder()).thenReturn(Optional.of(folder));
        when(disk.recover()).thenReturn(Optional.of(new State.OnDisk.Commit(RECOVERED_INDEX, new byte[0])));
        var holder = new StateHolder(disk, new StateQuota(10_000, () -> 0L, () -> 0), Optional.empty());
        assertThat(holder.recover()).isEqualTo(RECOVERED_INDEX);
        return holder;
    }

    @Test
    void recoveredCommitIsRepeatedOnceBeforeItCountsAsDurable() throws IOException {
        var holder = recovered();

        assertThat(holder.commit(RECOVERED_INDEX - 1)).isTrue();
        assertThat(holder.commit(RECOVERED_INDEX)).isTrue();

        verify(disk).commit(argThat(commit -> commit.logIndex() == RECOVERED_INDEX));
    }

    @Test
    void uploadOfAnEarlierCommitIsKeptUntilTheNextOne() throws IOException {
        var upload = Files.createFile(folder.resolve(Upload.FILE_PREFIX + 3));

        var holder = recovered();
        assertThat(upload).exists();

        holder.commit(RECOVERED_INDEX + 1);
        assertThat(upload).doesNotExist();
    }
}
