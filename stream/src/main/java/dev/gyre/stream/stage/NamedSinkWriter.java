package dev.gyre.stream.stage;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.api.OperatorProblem;
import dev.gyre.stream.api.PendingOutput;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.SinkFinding;
import dev.gyre.stream.operator.KeyOrderGate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A sink writer whose failures carry the sink's name, so that they count against the restart limit like those of
 * functions.
 */
final class NamedSinkWriter implements Sink.Writer<Object> {
    private static final Logger log = SafeLogger.of(NamedSinkWriter.class);

    private final String sink;
    private final Sink.Writer<Object> writer;
    /** The snapshot until whose commit this writer counts as full, or 0. */
    private long fullUntil;

    private @Nullable KeyOrderGate gate;

    NamedSinkWriter(String sink, Sink.Writer<Object> writer) {
        this.sink = sink;
        this.writer = writer;
    }

    /** Lets the gate before the sink follow its snapshots. */
    void setGate(KeyOrderGate before) {
        gate = before;
    }

    /** Makes this writer count as {@linkplain PendingOutput#FULL full} until the next snapshot has been committed. */
    void awaitSnapshot() {
        fullUntil = Long.MAX_VALUE;
    }

    @Override
    public void write(Object value, long time) {
        writer.write(value, time); // the caller wraps a failure together with the record
    }

    @Override
    public boolean isReady() {
        return ConnectorCalls.get(sink, writer::isReady);
    }

    @Override
    public PendingOutput pendingOutput() {
        return fullUntil != 0
                ? PendingOutput.FULL
                : ConnectorCalls.get(sink, () -> gate == null ? writer.pendingOutput() : gate.pendingOutput(writer));
    }

    /** Reports a failure as the notice, because the status is also collected while a failed worker is closed. */
    @Override
    public Optional<SinkFinding> statusFinding() {
        try {
            return writer.statusFinding();
        } catch (RuntimeException e) {
            return Optional.of(
                    new SinkFinding(0, OperatorProblem.SINK_STATUS_FAILED.problem("cannot report its status: " + e)));
        }
    }

    @Override
    public boolean hasArrived() {
        return ConnectorCalls.get(sink, writer::hasArrived);
    }

    @Override
    public void flush() {
        ConnectorCalls.run(sink, writer::flush);
    }

    @Override
    public void completeOutput() {
        ConnectorCalls.run(sink, writer::completeOutput);
    }

    @Override
    public Optional<Object> prepare(long snapshot) {
        fullUntil = Math.min(fullUntil, snapshot);
        if (gate != null) {
            gate.sinkPrepares(snapshot);
        }
        return ConnectorCalls.get(sink, () -> writer.prepare(snapshot));
    }

    @Override
    public void committed(long snapshot) {
        fullUntil = fullUntil <= snapshot ? 0 : fullUntil;
        ConnectorCalls.run(sink, () -> {
            writer.committed(snapshot);
            if (gate != null && gate.sinkCommitted(snapshot)) {
                writer.flush();
            }
        });
    }

    @Override
    public void commit(Object prepared) {
        ConnectorCalls.run(sink, () -> writer.commit(prepared));
    }

    @Override
    public boolean hasShown() {
        return ConnectorCalls.get(sink, writer::hasShown);
    }

    /** Logs a failure instead of throwing it, so that the worker's other sinks are closed too. */
    @Override
    public void close() {
        try {
            writer.close();
        } catch (Exception e) {
            log.warn("\"{}\" could not be closed", sink, e);
        }
    }
}
