package dev.gyre.stream.node;

import dev.gyre.core.Body;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.core.Request;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.stream.control.JobProblem;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The service that lets several jobs of a node share one protocol. The messages of a named job travel in an
 * {@link Envelope}, and those of the default job without one. Replies need none.
 *
 * @param <M> the protocol
 */
public final class JobRouter<M> implements Service<M, Runnable> {
    /** The name of the job whose messages have no envelope. */
    public static final String DEFAULT = "";

    private final NodeContext<M, Runnable> node;
    private final Class<M> protocol;
    private final BiFunction<String, M, M> envelopes;
    private final TreeMap<String, ScopedContext<M, ?>> jobs = new TreeMap<>();

    /** A message that contains another one for a named job. */
    interface Envelope {
        String job();

        Object request();

        /** Returns the error with which a job refuses an envelope that no router has opened. */
        default RpcError undeliverable() {
            return new RpcError(
                    ErrorCode.NOT_SUPPORTED,
                    JobProblem.JOB_NOT_FOUND.problem("there is no job \"" + job()
                            + "\" at this node, which has no named jobs: send the request without naming one"));
        }
    }

    private JobRouter(NodeContext<M, Runnable> node, Class<M> protocol, BiFunction<String, M, M> envelopes) {
        this.node = node;
        this.protocol = protocol;
        this.envelopes = envelopes;
        node.requireRoles(JobRouter::roleOf);
    }

    /** Embeds the router of the messages between the nodes of a job. */
    public static JobRouter<JobMessage> ofNodes(NodeContext<?, ?> node) {
        return embed(node, JobMessage.class, JobMessage.ForJob::new);
    }

    /** Embeds the router of the requests of clients. */
    public static JobRouter<JobControl> ofClients(NodeContext<?, ?> node) {
        return embed(node, JobControl.class, JobControl.ToJob::new);
    }

    private static <M> JobRouter<M> embed(
            NodeContext<?, ?> node, Class<M> protocol, BiFunction<String, M, M> envelopes) {
        return node.embed(protocol, (NodeContext<M, Runnable> own) -> new JobRouter<>(own, protocol, envelopes));
    }

    /** Returns the role that a message requires. An envelope requires that of its content. */
    static Role roleOf(Object message) {
        if (message instanceof Envelope envelope) {
            return roleOf(envelope.request());
        }
        var declared = message.getClass().getAnnotation(Requires.class);
        if (declared != null) {
            return declared.value();
        }
        return message instanceof JobMessage own ? JobMessage.roleOf(own) : Role.MEMBER;
    }

    /** Creates the service of a job, and returns it. */
    public <S, T extends Service<M, S>> T add(String job, Function<NodeContext<M, S>, T> factory) {
        var context = new ScopedContext<M, S>(node, job.equals(DEFAULT) ? node.network() : new JobNetwork(job));
        var service = context.start(factory);
        jobs.put(job, context);
        return service;
    }

    @Override
    public void step(Event<M, Runnable> event, Network<M> network) {
        switch (event) {
            case Event.Signal<M, Runnable>(var action) -> action.run();
            case Event.EndOfInput<M, Runnable> end -> jobs.values().forEach(ScopedContext::endOfInput);
            case Event.Received<M, Runnable>(var message) -> {
                if (message.payload() instanceof Envelope envelope) {
                    var body = new Body<>(
                            message.body().msgId(), message.body().inReplyTo(), protocol.cast(envelope.request()));
                    job(envelope.job())
                            .deliver(new Event.Received<>(new Message<>(message.src(), message.dest(), body)));
                } else {
                    job(DEFAULT).deliver(new Event.Received<>(message));
                }
            }
        }
    }

    private ScopedContext<M, ?> job(String name) {
        var job = jobs.get(name);
        if (job == null) {
            var problem = name.equals(DEFAULT) ? " has no default job" : " has no job \"" + name + "\"";
            throw new RpcError(
                    ErrorCode.NOT_SUPPORTED,
                    JobProblem.JOB_NOT_FOUND.problem(node.nodeId() + problem + ": name one of "
                            + jobs.tailMap(DEFAULT, false).keySet()));
        }
        return job;
    }

    /** The network of a named job, which puts each request into an envelope. */
    private final class JobNetwork implements Network<M> {
        private final Network<M> network = node.network();
        private final String job;

        JobNetwork(String job) {
            this.job = job;
        }

        @Override
        public String nodeId() {
            return network.nodeId();
        }

        @Override
        public List<String> nodeIds() {
            return network.nodeIds();
        }

        @Override
        public void send(String dest, M payload) {
            network.send(dest, envelopes.apply(job, payload));
        }

        @Override
        public Promise<M> rpc(String dest, M payload, Duration timeout) {
            return network.rpc(dest, envelopes.apply(job, payload), timeout);
        }

        @Override
        public void reply(Request request, M payload) {
            network.reply(request, payload);
        }

        @Override
        public void reply(Request request, ErrorCode code, String text) {
            network.reply(request, code, text);
        }

        @Override
        public void reply(Request request, RpcError error) {
            network.reply(request, error);
        }

        @Override
        public List<String> neighbours() {
            return network.neighbours();
        }

        @Override
        public void useNeighbours(Collection<String> neighbours) {
            network.useNeighbours(neighbours);
        }
    }
}
