package dev.gyre.postgres;

import dev.gyre.stream.Job;
import dev.gyre.stream.Stream;
import dev.gyre.stream.api.ChangeEvent;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.connector.ReadAhead;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A source of the records of one {@link Envelope.Form}, which determines {@code T}. */
final class CaptureSource<T> implements Source<T> {
    private final Capture capture;
    private final Envelope.Form form;
    private final ReadAhead readAhead;
    private volatile @Nullable ChangeReader<T> lastReader;

    CaptureSource(Capture capture, Envelope.Form form, ReadAhead readAhead) {
        this.capture = capture;
        this.form = form;
        this.readAhead = readAhead;
    }

    CaptureSource(Capture capture, Envelope.Form form) {
        this(capture, form, ReadAhead.ofBytes(ReadAhead.defaultBytes()));
    }

    /** Adds this source to a job, and registers the types of its events. */
    Stream<T> addTo(Job.Flow flow, String name) {
        registerTypes(flow);
        return flow.source(name, this);
    }

    void registerTypes(Job.Flow flow) {
        if (form != Envelope.Form.BARE) {
            flow.types("gyre.Commit", ChangeEvent.Commit.class)
                    .types("gyre.ChangedRow", ChangeEvent.Row.class)
                    .types("gyre.Boundary", ChangeEvent.Boundary.class);
        }
        if (capture.isReconciled()) {
            flow.types("postgres.Kind", RowEvent.Kind.class)
                    .types("postgres.Layout", RowEvent.Layout.class)
                    .types("postgres.Event", RowEvent.class)
                    .types("postgres.Row", Reconciler.Row.class);
        }
        if (form == Envelope.Form.NUMBERED) {
            flow.types("postgres.Input", Resequencer.Input.class)
                    .types("postgres.Place", Resequencer.Place.class)
                    .types("postgres.Result", Resequencer.Result.class);
        }
    }

    @Override
    public List<String> partitions() {
        return List.of("changes");
    }

    @Override
    public void checkInputAtStart() {
        ChangeFetcher.checkTables(capture);
    }

    /** {@inheritDoc} A reload starts from the current state of its table, and waits for a snapshot even in a job without periodic ones. */
    @Override
    public boolean hasUnsavedStart() {
        var reader = lastReader;
        return reader != null && reader.awaitsSnapshot();
    }

    @Override
    public Map<String, String> snapshotIdentity() {
        return capture.identity();
    }

    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        var reader = new ChangeReader<T>(capture, form, position, readAhead);
        lastReader = reader;
        return reader;
    }

    @Override
    public String toString() {
        return capture.toString();
    }
}
