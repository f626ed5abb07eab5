package dev.gyre.stream.routes;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.node.JobControl;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.node.NodeHandle;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The service that serves the {@link JobRoutes} for all jobs of a node, and owns their handles. */
public final class RouteService implements Service<RouteMessage, Void> {
    private record Entry(NodeHandle handle, JobControl.JobGraphOk graph) {}

    private final NodeContext<RouteMessage, Void> node;
    private final TreeMap<String, Entry> jobs = new TreeMap<>();

    private RouteService(NodeContext<RouteMessage, Void> node) {
        this.node = node;
        node.requireRoles(message -> message instanceof JobRoute route
                ? JobRoutes.kindOf(route.path()).map(JobRoutes.Kind::role).orElse(Role.READ)
                : Role.MEMBER);
    }

    /** Adds the service to a node that is being created. */
    public static RouteService embed(NodeContext<?, ?> node) {
        return node.embed(RouteMessage.class, RouteService::new);
    }

    /**
     * Adds a job, and returns its handle.
     *
     * @param name empty for the job of the requests that name none
     */
    public NodeHandle add(String name, JobNode job, JobControl.JobGraphOk graph) {
        var handle = new NodeHandle(node, job, UnaryOperator.identity());
        jobs.put(name, new Entry(handle, graph));
        return handle;
    }

    @Override
    public void step(Event<RouteMessage, Void> event, Network<RouteMessage> network) {
        if (event instanceof Event.EndOfInput) {
            jobs.sequencedValues().forEach(job -> job.handle.close());
        } else if (event instanceof Event.Received<RouteMessage, Void>(var message)) {
            if (!(message.payload() instanceof JobRoute route)) {
                throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, and cannot be sent as a request");
            }
            // A handle that is called on the node's thread also answers there.
            var unused = JobRoutes.serve(route, this::named)
                    .exceptionally(bug -> RouteReply.problem(RouteReply.FAILED, "internal error: " + bug.getCause()))
                    .thenAccept(reply -> network.reply(message, reply));
        }
    }

    private Outcome<MountedJob> named(String name, boolean isAnyEnough) {
        var job = isAnyEnough && !jobs.isEmpty() ? jobs.firstEntry().getValue() : jobs.get(name);
        if (job == null) {
            var others = jobs.tailMap("", false).navigableKeySet();
            var problem = name.isEmpty() ? " has no default job" : " has no job " + QueryParameters.quote(name);
            var advice = others.isEmpty() ? "send the request without naming one" : "name one of " + others;
            return new Outcome.Failed<>(new RpcError(
                    ErrorCode.NOT_SUPPORTED,
                    JobProblem.JOB_NOT_FOUND.problem(node.nodeId() + problem + ": " + advice)));
        }
        return new Outcome.Ok<>(
                new MountedJob(job.handle, job.graph::text, job.graph::svg, List.copyOf(jobs.navigableKeySet())));
    }
}
