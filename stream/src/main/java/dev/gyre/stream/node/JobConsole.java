package dev.gyre.stream.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.stream.checkpoint.Outcomes;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.Operation;
import dev.gyre.stream.control.Request;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * The service that answers {@link JobControl} messages. It only translates: requests are carried out by
 * {@link JobNode#ask}, like those of {@code LocalJob} and its HTTP server.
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
                    submit(new Request.RescaleOnto(nextId(), numbers(nodes)), new JobControl.RescaleOk(), message);
                case JobControl.ResumeJob() ->
                    submit(new Request.Resume(nextId()), new JobControl.ResumeJobOk(), message);
                case JobControl.JobStatus() -> replyWithStatus(message);
                case JobControl.JobGraph() -> network.reply(message, graph);
                case JobControl.JobMetrics(var withGraph) -> {
                    var metrics = job.metrics();
                    var svg = Boolean.TRUE.equals(withGraph) ? job.draw(metrics) : null;
                    network.reply(message, new JobControl.JobMetricsOk(metrics, svg));
                }
                case JobControl.JobMetricsOk reply -> throw notARequest();
                case JobControl.RescaleOk reply -> throw notARequest();
                case JobControl.ToJob envelope -> throw envelope.undeliverable();
                case JobControl.ResumeJobOk reply -> throw notARequest();
                case JobControl.JobStatusOk reply -> throw notARequest();
                case JobControl.JobGraphOk reply -> throw notARequest();
            }
        }
    }

    private static RpcError notARequest() {
        return new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, and cannot be sent as a request");
    }

    /** Returns a request id that is unique for the job. The time distinguishes it from ids used before a restart. */
    private String nextId() {
        return node.nodeId() + "-" + node.nowNanos() + "-" + ++lastRequest;
    }

    /** Submits {@code request}, and replies to {@code message} with {@code done} or with an error. */
    private void submit(Request request, JobControl done, Message<JobControl> message) {
        Outcomes.reply(node.network(), message, job.ask(request), answer -> reply(answer, done, message));
    }

    private void reply(Answer answer, JobControl done, Message<JobControl> message) {
        switch (answer) {
            case Answer.Done answered -> node.network().reply(message, done);
            case Answer.Refused(var id, var reason) ->
                node.network().reply(message, ErrorCode.PRECONDITION_FAILED, reason);
            case Answer.Failed(var id, var reason) -> node.network().reply(message, ErrorCode.ABORT, reason);
            case Answer.Elsewhere(var id) ->
                throw new IllegalStateException("request " + id + " ended without an outcome");
            case Answer.Standing standing ->
                throw new IllegalStateException("received a status that was not requested: " + standing);
        }
    }

    private void replyWithStatus(Message<JobControl> message) {
        job.ask(new Request.Status(nextId())).whenDone(outcome -> {
            if (!(outcome.orThrow() instanceof Answer.Standing standing)) {
                throw new RpcError(
                        ErrorCode.TEMPORARILY_UNAVAILABLE, "this node cannot determine the job's status: " + outcome);
            }
            var status = new JobControl.JobStatusOk(
                    standing.phase().name().toLowerCase(Locale.ROOT),
                    job.leader().orElse(null),
                    names(standing.workers()),
                    names(standing.alive()),
                    standing.generation(),
                    standing.version(),
                    standing.snapshot().orElse(null),
                    records.getAsLong(),
                    standing.notices(),
                    job.sources(),
                    job.state()
                            .desiredWorkers()
                            .filter(desired -> job.hasQuorum())
                            .orElse(null),
                    standing.operation().orElse(null),
                    job.hasQuorum()
                            && job.state()
                                    .operation()
                                    .filter(Operation.Rescaling.class::isInstance)
                                    .isPresent(),
                    job.hasQuorum(),
                    job.hasQuorum() ? ProgramStatus.all(job.state()) : List.of());
            node.network().reply(message, status);
        });
    }

    private List<String> names(List<Integer> workers) {
        return workers.stream().map(job::nameOf).toList();
    }

    private List<Integer> numbers(List<String> names) {
        var nodes = job.state().nodes();
        for (var name : names) {
            if (!nodes.contains(name)) {
                throw new RpcError(
                        job.hasQuorum() ? ErrorCode.NODE_NOT_FOUND : ErrorCode.TEMPORARILY_UNAVAILABLE,
                        name + " is not a node of this job as " + node.nodeId()
                                + " knows it: add it with add_node, or specify some of " + nodes);
            }
        }
        return names.stream().map(nodes::indexOf).distinct().toList();
    }
}
