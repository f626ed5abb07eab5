package dev.gyre.stream.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.node.JobMessage.Answered;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * The service that answers {@link JobControl} messages. It only translates: requests are carried out by
 * {@link JobNode#ask}, like those of a {@link NodeHandle}.
 */
public final class JobConsole implements Service<JobControl, Void> {
    private final NodeContext<JobControl, Void> node;
    private final JobNode job;
    private final JobControl.JobGraphOk graph;
    private final LongSupplier records;
    private long lastRequest;

    /**
     * Creates the service.
     *
     * @param graph the reply to {@link JobControl.JobGraph}
     * @param records returns the number of records that this node has read, for the status
     */
    public JobConsole(
            NodeContext<JobControl, Void> node, JobNode job, JobControl.JobGraphOk graph, LongSupplier records) {
        this.node = node;
        this.job = job;
        this.graph = graph;
        this.records = records;
        node.requireRoles(JobRouter::roleOf);
    }

    @Override
    public void step(Event<JobControl, Void> event, Network<JobControl> network) {
        if (event instanceof Event.Received<JobControl, Void>(var message)) {
            switch (message.payload()) {
                case JobControl.Rescale(int workers) ->
                    submit(new Request.RescaleTo(nextId(), workers), new JobControl.RescaleOk(), message);
                case JobControl.RescaleOnto(var nodes) ->
                    submit(
                            new Request.RescaleOnto(
                                    nextId(), job.numbersOf(nodes).orThrow()),
                            new JobControl.RescaleOk(),
                            message);
                case JobControl.ResumeJob() ->
                    submit(new Request.Resume(nextId()), new JobControl.ResumeJobOk(), message);
                case JobControl.JobStatus() -> network.reply(message, reply(job.status("status")));
                case JobControl.JobGraph() -> network.reply(message, graph);
                case JobControl.JobMetrics() -> network.reply(message, new JobControl.JobMetricsOk(job.metrics()));
                case JobControl.JobMetricsOk reply -> throw Outcomes.notARequest();
                case JobControl.RescaleOk reply -> throw Outcomes.notARequest();
                case JobControl.ToJob envelope -> throw envelope.undeliverable();
                case JobControl.ResumeJobOk reply -> throw Outcomes.notARequest();
                case JobControl.JobStatusOk reply -> throw Outcomes.notARequest();
                case JobControl.JobGraphOk reply -> throw Outcomes.notARequest();
            }
        }
    }

    /** Returns a request id that is unique for the job. The time distinguishes it from ids used before a restart. */
    private String nextId() {
        return node.nodeId() + "-" + node.nowNanos() + "-" + ++lastRequest;
    }

    /** Submits {@code request}, and replies to {@code message} with {@code done} or with an error. */
    private void submit(Request request, JobControl done, Message<JobControl> message) {
        Outcomes.reply(node.network(), message, job.submit(request), answer -> reply(answer, done, message));
    }

    private void reply(Answered answered, JobControl done, Message<JobControl> message) {
        switch (answered.answer()) {
            case Answer.Done carriedOut -> node.network().reply(message, done);
            case Answer.Refused refused ->
                node.network()
                        .reply(
                                message,
                                new RpcError(
                                        ErrorCode.PRECONDITION_FAILED,
                                        answered.reason().orElseThrow()));
            case Answer.Failed failed ->
                node.network()
                        .reply(
                                message,
                                new RpcError(ErrorCode.ABORT, answered.reason().orElseThrow()));
            case Answer.Elsewhere(var id) ->
                throw new IllegalStateException("request " + id + " ended without an outcome");
            case Answer.Standing standing ->
                throw new IllegalStateException("received a status that was not requested: " + standing);
        }
    }

    private JobControl.JobStatusOk reply(StatusRecord status) {
        return new JobControl.JobStatusOk(
                status.phase().name().toLowerCase(Locale.ROOT),
                status.leader().orElse(null),
                status.workerNodes(),
                status.aliveNodes(),
                status.generation(),
                status.version(),
                status.snapshot().orElse(null),
                records.getAsLong(),
                status.notices(),
                status.sources(),
                status.desiredWorkers().orElse(null),
                status.operation().orElse(null),
                status.isRescaling(),
                status.hasQuorum(),
                status.programs(),
                status.findings());
    }
}
