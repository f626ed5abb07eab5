package dev.gyre.stream.lookup;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.query.QueryMessage;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The service that answers the queries of clients for all jobs of a node. */
public final class QueryService implements Service<QueryMessage, Void> {
    private final TreeMap<String, StateQueries> named = new TreeMap<>();
    private @Nullable StateQueries byDefault;

    private QueryService() {}

    /** Adds the service to a node that is being created. */
    public static QueryService embed(NodeContext<?, ?> node) {
        return node.embed(QueryMessage.class, (NodeContext<QueryMessage, Void> own) -> new QueryService());
    }

    /** Adds the job for the queries that give its name. */
    public void add(String name, StateQueries job) {
        named.put(name, job);
    }

    /** Adds the job for the queries that name none. */
    public void addDefault(StateQueries job) {
        byDefault = job;
    }

    @Override
    public void step(Event<QueryMessage, Void> event, Network<QueryMessage> network) {
        if (event instanceof Event.Received<QueryMessage, Void>(var message)) {
            switch (message.payload()) {
                case QueryMessage.JobQuery query ->
                    Outcomes.reply(network, message, job(query.job()).answer(query), ok -> network.reply(message, ok));
                case QueryMessage.JobQueryOk reply -> throw Outcomes.notARequest();
            }
        }
    }

    private StateQueries job(@Nullable String name) {
        var job = name == null ? byDefault : named.get(name);
        if (job == null) {
            var problem = name == null ? "no default job" : "no job " + Errors.quoted(name);
            var advice = named.isEmpty() ? "send the query without naming one" : "name one of " + named.keySet();
            throw Errors.unknown("this node has " + problem + ": " + advice);
        }
        return job;
    }
}
