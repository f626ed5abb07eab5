package dev.gyre.stream.testing;

import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.connector.BackgroundThread;
import dev.gyre.stream.connector.ReadAhead;
import dev.gyre.stream.connector.RefreshRequests;
import dev.gyre.stream.testing.RemoteJournal.Page;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** The example of docs/reference/connectors/custom.md: the reader of one shard of a {@link RemoteSource}. */
final class ShardReader implements Source.Partition<Long> {
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final RemoteJournal journal;
    private final String shard;
    private final ReadAhead.Queue<Page> queue;
    private final BackgroundThread thread;
    private final RefreshRequests refreshes = new RefreshRequests();

    // Written by the background thread.
    private volatile ReadStatus fetchStatus = ReadStatus.BEHIND;
    private volatile long end = -1;
    private long fetched;

    // Used by the worker.
    private ReadStatus status = ReadStatus.BEHIND;
    private Iterator<String> entries = Collections.emptyIterator();
    private String shardId;
    private long offset;

    ShardReader(RemoteSource source, String shard, String shardId, long offset) {
        this.journal = source.journal();
        this.shard = shard;
        this.shardId = shardId;
        this.offset = offset;
        this.fetched = offset;
        queue = source.readAhead().newQueue(this::wake);
        thread = BackgroundThread.start("journal-" + shard, self -> {
            while (!self.isClosed()) {
                fetch(self);
            }
        });
    }

    private void wake() {
        thread.wake();
    }

    private void fetch(BackgroundThread self) throws InterruptedException {
        long room = queue.room();
        if (room > 0) {
            try {
                long served = refreshes.latest();
                fetchStatus = journal.read(shard, fetched, room).map(this::add).orElse(ReadStatus.GONE);
                refreshes.complete(served);
            } catch (IOException e) {
                fetchStatus = ReadStatus.UNREACHABLE;
            }
        }
        if (room == 0 || fetchStatus != ReadStatus.BEHIND) {
            self.pause(PAUSE);
        }
    }

    private ReadStatus add(Page page) {
        end = page.end();
        fetched += page.entries().size();
        long bytes = 64 + page.entries().stream().mapToLong(String::length).sum();
        queue.add(page, bytes);
        return fetched < page.end() ? ReadStatus.BEHIND : ReadStatus.CAUGHT_UP;
    }

    @Override
    public Polled poll(Output<Long> out, int max) {
        thread.check();
        while (!entries.hasNext()) {
            status = fetchStatus; // read first: it holds only if all earlier pages have been emitted
            var page = queue.take();
            if (page.isEmpty()) {
                return Polled.later(PAUSE);
            }
            requireSameShard(page.get());
            entries = page.get().entries().iterator();
        }
        status = ReadStatus.BEHIND;
        for (int i = 0; i < max && entries.hasNext(); i++) {
            emit(entries.next(), out);
            offset++;
        }
        return Polled.MORE;
    }

    private void requireSameShard(Page page) {
        if (!shardId.isEmpty() && !shardId.equals(page.shardId())) {
            throw new PermanentFailure(shard, "has been created again: rename the source to read it from the start");
        }
        shardId = page.shardId();
    }

    private void emit(String entry, Output<Long> out) {
        long number;
        try {
            number = Long.parseLong(entry);
        } catch (NumberFormatException e) {
            out.reject(RawRecord.of("entry " + offset + " of " + shard, entry), e);
            return;
        }
        out.emit(number); // outside the try block, because it runs the following operators
    }

    @Override
    public ReadStatus statusAfterPoll() {
        return status;
    }

    @Override
    public Optional<Refresh> refreshStatus() {
        return Optional.of(refreshes.add());
    }

    @Override
    public Lag inputLag() {
        return end < 0 ? Lag.UNKNOWN : Lag.ofRecords(end - offset);
    }

    @Override
    public Object position() {
        return List.of(shardId, offset);
    }

    @Override
    public void close() {
        thread.close();
        queue.close();
    }
}
