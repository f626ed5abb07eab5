package dev.gyre.templates.linkv;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.Outcome;
import dev.gyre.core.Service;
import java.time.Duration;
import java.util.List;

/** A stateless service that forwards each request to a store, and changes to the next store when that one does not serve. */
public final class Gateway implements Service<KvNode.Msg, Void> {
    /** Longer than the two seconds after which a call to an unreachable node fails definitely. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final List<String> stores;
    private int preferred;

    public Gateway(List<String> stores) {
        this.stores = stores;
    }

    @Override
    public void step(Event<KvNode.Msg, Void> event, Network<KvNode.Msg> network) {
        if (event instanceof Event.Received(var request)) {
            forward(request, network, stores.size() - 1);
        }
    }

    private void forward(Message<KvNode.Msg> request, Network<KvNode.Msg> network, int retries) {
        int store = preferred;
        network.rpc(stores.get(store), request.payload(), TIMEOUT).whenDone(outcome -> {
            boolean isRefused = outcome instanceof Outcome.Failed<KvNode.Msg>(var error)
                    && error.code().equals(ErrorCode.TEMPORARILY_UNAVAILABLE);
            if (isRefused || outcome instanceof Outcome.Unknown<KvNode.Msg>) {
                preferred = (store + 1) % stores.size();
            }
            // A request with an unknown outcome may have taken effect, so sending it again could apply it twice.
            if (isRefused && retries > 0) {
                forward(request, network, retries - 1);
            } else {
                network.reply(request, outcome.orThrow()); // an error is passed on to the client
            }
        });
    }
}
