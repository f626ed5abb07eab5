package dev.gyre.operator.job;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.operator.plan.JobState;
import dev.gyre.operator.plan.PeriodicSavepoints;
import dev.gyre.operator.security.Access;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.metrics.JobMetrics;
import dev.gyre.stream.node.NodeHandle;
import dev.gyre.stream.node.StatusRecord;
import dev.gyre.stream.routes.Connection;
import dev.gyre.stream.routes.JobRoute;
import dev.gyre.stream.routes.RemoteJob;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/** Observes and controls a job through the {@link RemoteJob} of one of its nodes, during one reconciliation. */
public final class JobClient implements PeriodicSavepoints.Store {
    /** The timeout of a request that a node answers from memory. Afterwards another node is more likely to answer. */
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    /** Bounds the time that a job whose nodes hang can occupy one of the operator's threads. */
    private static final int MAX_CONTACTS = 7;

    /**
     * The way to one node.
     *
     * @param address its {@code HOST:PORT} for the first contact of its peers, since its name may not resolve yet
     */
    public record Endpoint(Connection connection, Optional<String> address) {}

    private final Map<String, Endpoint> nodes;
    private final String contact;
    private final JobState state;

    private JobClient(Map<String, Endpoint> nodes, String contact) throws IOException {
        this.nodes = nodes;
        this.contact = contact;

        // A follower may not have applied the operator's previous step yet.
        var status = statusWithQuorum(contact);
        var source = status.leader().filter(nodes::containsKey).orElse(contact);
        if (!source.equals(contact)) {
            status = statusWithQuorum(source);
        }
        var others = JobStates.nodesToAsk(status).stream()
                .filter(nodes::containsKey)
                .flatMap(node -> noticesOf(node).stream())
                .toList();
        var members = await("list_nodes", source, at(source).askCluster(message("list_nodes"), QUERY_TIMEOUT));
        state = JobStates.of(status, members, others);
    }

    /** Reads the findings of one node. */
    private List<Problem> noticesOf(String node) {
        try {
            return await("status", node, quicklyAt(node).status()).findings();
        } catch (IOException e) {
            return List.of(JobProblem.JOB_REQUEST_UNDELIVERED.problem(String.valueOf(e.getMessage())));
        }
    }

    /** Connects to pods like {@link #connect(SequencedMap)}. */
    public static JobClient connect(Access access, SequencedMap<String, InetSocketAddress> addresses)
            throws GeneralSecurityException, IOException {
        var client = new NodeClient(access);
        var nodes = new LinkedHashMap<String, Endpoint>();
        addresses.forEach((node, address) -> {
            var host = address.getHostString();
            var text = (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
            nodes.put(node, new Endpoint(client.to(node, address), Optional.of(text)));
        });
        return connect(nodes);
    }

    /**
     * Finds a node that has a leader, and reads the job's state.
     *
     * @param nodes the nodes to try, in order. The first that qualifies gets all commands
     * @throws IOException if there is no such node; the message gives the reasons
     */
    public static JobClient connect(SequencedMap<String, Endpoint> nodes) throws IOException {
        var reasons = new ArrayList<String>();
        for (var node : nodes.keySet().stream().limit(MAX_CONTACTS).toList()) {
            try {
                return new JobClient(nodes, node);
            } catch (IOException e) {
                reasons.add(e.getMessage());
            }
        }
        throw new IOException(reasons.isEmpty() ? "no pod is running" : String.join("; ", reasons));
    }

    private StatusRecord statusWithQuorum(String node) throws IOException {
        var status = await("status", node, quicklyAt(node).status());
        if (!status.hasQuorum()) {
            throw new IOException("node " + node + " has no leader, or has not caught up");
        }
        return status;
    }

    /** Returns the job's state at the time of {@link #connect}. */
    public JobState state() {
        return state;
    }

    /** Reads the job's metrics. */
    public JobMetrics metrics() throws IOException {
        return await("metrics", contact, quicklyAt(contact).fetchMetrics());
    }

    /** Makes a node a member. */
    public void addNode(String node) throws IOException {
        var message = message("add_node").put("node", node);
        requireNonNull(nodes.get(node)).address().ifPresent(address -> message.put("address", address));
        await("add_node", contact, at(contact).askCluster(message, NodeHandle.TIMEOUT));
    }

    /** Ends the membership of a node. */
    public void removeNode(String node) throws IOException {
        await(
                "remove_node",
                contact,
                at(contact).askCluster(message("remove_node").put("node", node), NodeHandle.TIMEOUT));
    }

    /** Sets the number of workers, and waits for the rescale. */
    public void rescale(int workers) throws IOException {
        require(JobRoute.post("/rescale").with("workers", workers), "the job was not rescaled");
    }

    /** Moves all work to the given nodes, and waits for the rescale. */
    public void rescaleOnto(List<String> staying) throws IOException {
        require(JobRoute.post("/rescale").with("nodes", staying), "the job was not rescaled");
    }

    /** Suspends the job at a snapshot. */
    public void suspend() throws IOException {
        require(JobRoute.post("/suspend"), "the job was not suspended");
    }

    /** Takes a snapshot, and waits for its commit. */
    public void snapshot() throws IOException {
        require(JobRoute.post("/snapshot"), "the job has not taken a snapshot");
    }

    /** Resumes the job. */
    public void resume() throws IOException {
        require(JobRoute.post("/resume"), "the job was not resumed");
    }

    /**
     * Writes a savepoint to a location that does not exist yet.
     *
     * @return the reason if the job could not write it
     * @throws IOException if the outcome is unknown, or the job is still writing another savepoint
     */
    @Override
    public Optional<String> savepoint(String location) throws IOException {
        var failure = change(JobRoute.post("/savepoint").with("folder", location));
        // The other savepoint is usually the same one, which the operator requested before it was restarted.
        if (failure.filter(reason -> reason.is(JobProblem.SAVEPOINT_IN_PROGRESS))
                .isPresent()) {
            throw new IOException("the savepoint will be requested again: " + failure.get());
        }
        return failure.map(Problem::toString);
    }

    /** Deletes a savepoint, if it still exists. Returns the reason if the job refuses that. */
    @Override
    public Optional<String> deleteSavepoint(String location) throws IOException {
        var route = JobRoute.post("/delete-savepoint").with("folder", location);
        var answered = await("delete-savepoint", contact, at(contact).change(route));
        return switch (answered.answer()) {
            case Answer.Done done -> Optional.empty();
            case Answer.Refused refused -> answered.reason().map(Problem::toString);
            case Answer.Failed failed ->
                throw new IOException(answered.reason().orElseThrow().toString());
            default -> throw new IOException("it is unknown whether " + location + " has been deleted");
        };
    }

    private void require(JobRoute route, String failure) throws IOException {
        var reason = change(route);
        if (reason.isPresent()) {
            throw new IOException(failure + ": " + reason.get());
        }
    }

    /** Requests a change, and returns the reason if the job has refused or aborted it. */
    private Optional<Problem> change(JobRoute route) throws IOException {
        var answered = await(route.path().substring(1), contact, at(contact).change(route));
        return switch (answered.answer()) {
            case Answer.Done done -> Optional.empty();
            case Answer.Refused refused -> answered.reason();
            case Answer.Failed failed -> answered.reason();
            default -> throw new IOException("the outcome of " + route.path().substring(1) + " is unknown");
        };
    }

    private RemoteJob at(String node) {
        return new RemoteJob(requireNonNull(nodes.get(node)).connection(), Optional.empty());
    }

    private RemoteJob quicklyAt(String node) {
        var connection = requireNonNull(nodes.get(node)).connection();
        return new RemoteJob((message, timeout) -> connection.send(message, QUERY_TIMEOUT), Optional.empty());
    }

    private static ObjectNode message(String type) {
        return JsonNodeFactory.instance.objectNode().put("type", type);
    }

    private static <T> T await(String request, String node, CompletableFuture<Outcome<T>> outcome) throws IOException {
        try {
            return outcome.join().orThrow();
        } catch (RpcError e) {
            throw new IOException(request + " failed at node " + node + ": " + e.text(), e);
        }
    }
}
