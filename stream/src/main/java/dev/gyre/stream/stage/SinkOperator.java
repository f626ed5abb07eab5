package dev.gyre.stream.stage;

import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.api.SinkFinding;
import dev.gyre.stream.operator.KeyOrderGate;
import dev.gyre.stream.operator.RecordFailure;
import dev.gyre.stream.operator.Terminal;
import java.util.Objects;

/** The operator at the end of a chain that writes records to a sink. */
public final class SinkOperator extends Terminal {
    private final String name;
    private final Sink.Writer<Object> writer;
    private final NamedSinkWriter named;
    private boolean waitsForSnapshots;
    private boolean needsOrderPerPartition;
    private long written;

    SinkOperator(String name, Sink.Writer<Object> writer) {
        this.name = name;
        this.writer = writer;
        this.named = new NamedSinkWriter(name, writer);
    }

    /** Opens a worker's writer of {@code sink}. */
    @SuppressWarnings("unchecked") // the graph was built with matching types
    public static Sink.Writer<Object> open(Sink<?> sink, Sink.Context context, SinkEnvironment environment) {
        return Objects.requireNonNull(
                ((Sink<Object>) sink).open(context, environment), "open(…) returned null instead of a writer");
    }

    public String name() {
        return name;
    }

    /** Lets the gate before this sink follow its snapshots. Call this before the writer is used. */
    void setGate(KeyOrderGate gate) {
        named.setGate(gate);
        needsOrderPerPartition = false;
    }

    /** Notes that the sink {@linkplain Sink#needsOrderPerKey needs order}. Unless it gets a gate, that is the order of each partition. */
    void setNeedsOrder(boolean needsOrder) {
        needsOrderPerPartition = needsOrder;
    }

    /**
     * Notes that partitions have moved to this worker. If the sink needs order, the worker reads nothing until the next snapshot has been
     * committed, which has the last output of their previous readers.
     */
    public void partitionsMovedIn() {
        if (needsOrderPerPartition) {
            named.awaitSnapshot();
        }
    }

    /** Returns the writer, wrapped so that its failures name the sink. */
    public Sink.Writer<Object> writer() {
        return named;
    }

    /**
     * Sets whether a writer that is {@linkplain PendingOutput#FULL full} stops its stage until a snapshot is committed.
     * At first it does not, because only the host knows whether a barrier is queued behind the records.
     */
    public void setWaitsForSnapshots(boolean waits) {
        waitsForSnapshots = waits;
    }

    /** Returns whether the stage may pass more records to this sink. */
    boolean isReady() {
        return named.isReady() && !(waitsForSnapshots && named.pendingOutput() == PendingOutput.FULL);
    }

    /** Returns the number of records that the writer has accepted. */
    public long written() {
        return written;
    }

    @Override
    public long recordsOut(long recordsIn) {
        return written;
    }

    /** Returns the number of records that the destination has refused, as the writer reports it. */
    @Override
    public long failedRecords() {
        return named.statusFinding().map(SinkFinding::records).orElse(0L);
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        try {
            writer.write(value, time);
            written++;
        } catch (Exception | Error e) {
            throw RecordFailure.of(this, value, e);
        }
    }

    @Override
    public void end() {
        named.flush();
        named.completeOutput();
    }
}
