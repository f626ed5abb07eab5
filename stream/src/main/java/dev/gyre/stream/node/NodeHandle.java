package dev.gyre.stream.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.handle.JobHandle;
import dev.gyre.stream.handle.JobStatus;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.monitor.Diagnosis;
import dev.gyre.stream.node.JobMessage.Answered;
import dev.gyre.stream.query.Query;
import dev.gyre.stream.query.QueryMessage;
import dev.gyre.stream.query.QueryResult;
import dev.gyre.stream.snapshot.SnapshotLocation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The handle of a job at one of its nodes. Local and cluster jobs use it, and so do their HTTP routes. Thread-safe. */
public final class NodeHandle implements JobHandle {
    /** The timeout of a request that is answered from memory, so that a delay means that the node's thread is stuck. */
    public static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** The timeout of a query or a change. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A savepoint may have to copy a large state. */
    public static final Duration SAVEPOINT_TIMEOUT = Duration.ofHours(1);

    private final JobNode job;
    private final UnaryOperator<StatusRecord> amendment;

    // Each kind has a limit of its own, so that a flood of one keeps out none of the others.
    private final NodeCalls reads;
    private final NodeCalls queries;
    private final NodeCalls changes;

    /** Makes the ids of requests differ from those before a restart, which the job still knows. */
    private final String idPrefix;

    private final AtomicLong lastRequest = new AtomicLong();
    private final AnswerCodes codes = new AnswerCodes();

    /**
     * Creates the handle. Call this on the node's thread.
     *
     * @param amendment adds to each status what only the job's host knows
     */
    public NodeHandle(NodeContext<?, ?> node, JobNode job, UnaryOperator<StatusRecord> amendment) {
        this.job = job;
        this.amendment = amendment;
        this.reads = new NodeCalls(node, "requests", false);
        this.queries = new NodeCalls(node, "queries", false);
        this.changes = new NodeCalls(node, "changes", true);
        this.idPrefix = node.nodeId() + "-" + node.wallClockNanos() + "-handle-";
    }

    /** Requests the whole status, of which {@link JobStatus} shows a part. */
    public CompletableFuture<Outcome<StatusRecord>> status() {
        return reads.submit(READ_TIMEOUT, this::currentStatus);
    }

    /**
     * Returns the node's status with its amendment. An amendment comes from another node of this process, which may have
     * applied more of the log than this one, such as the finding at which it has stopped. So this node catches up first.
     */
    private Promise<StatusRecord> currentStatus() {
        var own = job.status("status");
        return amendment.apply(own).equals(own)
                ? Promises.ok(own)
                : job.catchUp().then(anyOutcome -> Promises.ok(amendment.apply(job.status("status"))));
    }

    /** Requests the status once the job has stopped, or after a few seconds. */
    public CompletableFuture<Outcome<StatusRecord>> statusWhenStopped() {
        return reads.submit(TIMEOUT, () -> job.awaitStop().andThen(hasStopped -> currentStatus()));
    }

    /** Requests the job's recent history, and what its workers have noticed. */
    public CompletableFuture<Outcome<Diagnosis>> diagnosis() {
        return read(job::diagnosis);
    }

    private <T> CompletableFuture<Outcome<T>> read(Supplier<T> value) {
        return reads.submit(READ_TIMEOUT, () -> Promises.ok(value.get()));
    }

    @Override
    public CompletableFuture<Outcome<JobStatus>> fetchStatus() {
        return status().thenApply(outcome -> outcome.map(status -> status));
    }

    @Override
    public CompletableFuture<Outcome<JobMetrics>> fetchMetrics() {
        return job.sharedMetrics()
                .map(metrics -> CompletableFuture.<Outcome<JobMetrics>>completedFuture(new Outcome.Ok<>(metrics)))
                .orElseGet(() -> read(job::metrics));
    }

    /** Returns the job's graph with {@code metrics} on it, as an SVG document. */
    public String draw(JobMetrics metrics) {
        return job.draw(metrics);
    }

    @Override
    public CompletableFuture<Outcome<JobStatus>> whenStopped() {
        return untilStopped(this::statusWhenStopped);
    }

    /** Repeats a request for the status until the job has stopped, the request fails, or the result is cancelled. */
    public static CompletableFuture<Outcome<JobStatus>> untilStopped(
            Supplier<CompletableFuture<Outcome<StatusRecord>>> request) {
        var result = new CompletableFuture<Outcome<JobStatus>>();
        repeat(request, result);
        return result;
    }

    private static void repeat(
            Supplier<CompletableFuture<Outcome<StatusRecord>>> request, CompletableFuture<Outcome<JobStatus>> result) {
        var unused = request.get().thenAccept(outcome -> {
            if (!(outcome instanceof Outcome.Ok<StatusRecord>(var status)) || status.hasStopped()) {
                result.complete(outcome.map(last -> last));
            } else if (!result.isDone()) {
                repeat(request, result);
            }
        });
    }

    @Override
    public CompletableFuture<Answer> snapshot() {
        return ask(Request.SnapshotNow::new);
    }

    @Override
    public CompletableFuture<Answer> rescale(int workers) {
        return ask(id -> new Request.RescaleTo(id, workers));
    }

    @Override
    public CompletableFuture<Answer> rescaleOnto(List<String> nodes) {
        var names = List.copyOf(nodes);
        return change(TIMEOUT, id -> switch (job.numbersOf(names)) {
            case Outcome.Ok<List<Integer>>(var workers) -> pursue(new Request.RescaleOnto(id, workers));
            case Outcome.Failed<List<Integer>>(var error) -> Promises.ok(Answered.refused(id, error.problem()));
            case Outcome.Unknown<List<Integer>>(var error) -> Promise.of(new Outcome.Unknown<>(error));
        });
    }

    @Override
    public CompletableFuture<Answer> suspend() {
        return ask(Request.Suspend::new);
    }

    @Override
    public CompletableFuture<Answer> resume() {
        return ask(Request.Resume::new);
    }

    @Override
    public CompletableFuture<Answer> acknowledge(String code) {
        return change(TIMEOUT, id -> job.acknowledge(id, code));
    }

    /** Resumes the job from an older snapshot, and discards the later ones. */
    public CompletableFuture<Answer> resumeFrom(long snapshot) {
        return ask(id -> Request.Resume.from(snapshot, id));
    }

    /** Submits the request that {@code request} creates from a new id. */
    public CompletableFuture<Answer> ask(Function<String, Request> request) {
        return change(TIMEOUT, id -> pursue(request.apply(id)));
    }

    /** Doubles the time for which the node follows a request, since the rescale of a large state may need that. */
    private Promise<Answered> pursue(Request request) {
        return job.submit(request)
                .then(first -> first instanceof Outcome.Unknown
                        ? job.submit(request).then(second -> Promise.of(second instanceof Outcome.Ok ? second : first))
                        : Promise.of(first));
    }

    @Override
    public CompletableFuture<Answer> savepoint(Path folder) {
        return savepointAt(folder.toAbsolutePath().toString());
    }

    @Override
    public CompletableFuture<Answer> savepoint(SnapshotLocation location) {
        return savepointAt(location.toString());
    }

    /** Writes a savepoint to an absolute path or a URL. */
    public CompletableFuture<Answer> savepointAt(String place) {
        return change(SAVEPOINT_TIMEOUT, id -> job.savepoints().write(place));
    }

    @Override
    public CompletableFuture<Answer> deleteSavepoint(SnapshotLocation location) {
        return deleteSavepointAt(location.toString());
    }

    /** Deletes the savepoint at an absolute path or a URL. */
    public CompletableFuture<Answer> deleteSavepointAt(String place) {
        return change(SAVEPOINT_TIMEOUT, id -> job.savepoints().delete(id, place));
    }

    private CompletableFuture<Answer> change(Duration timeout, Function<String, Promise<Answered>> action) {
        var id = idPrefix + lastRequest.incrementAndGet();
        return changes.submit(timeout, () -> action.apply(id))
                .thenApply(outcome -> codes.remember(Answered.of(id, outcome)));
    }

    @Override
    public Optional<Problem> problemOf(Answer answer) {
        return codes.problemOf(answer);
    }

    /** Returns the findings of a moment ago, without waiting for the node. */
    public List<Problem> latestFindings() {
        return job.latestFindings();
    }

    @Override
    public <T> CompletableFuture<Outcome<QueryResult<T>>> query(Query<T> query) {
        return queries.submit(TIMEOUT, () -> job.queries().answer(query));
    }

    /** Answers the query of a client, which may read only the operators that are declared queryable. */
    public CompletableFuture<Outcome<QueryMessage.JobQueryOk>> query(QueryMessage.JobQuery request) {
        return queries.submit(TIMEOUT, () -> job.queries().answer(request));
    }

    /** Ends the requests in progress and fails all later ones, because the node stops. */
    public void close() {
        List.of(reads, queries, changes).forEach(NodeCalls::close);
    }
}
