package dev.gyre.replica.lead;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.StorageException;
import dev.gyre.core.explain.Inspector;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.replica.NodeLead;
import dev.gyre.replica.client.Clock;
import dev.gyre.replica.state.ExceptionReporter;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a leader's task on the node's thread. The application's code runs in signals of its own, and not in the middle of
 * the member's work.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies
 */
public final class NodeTask<C, R> extends LeaderTask {
    private static final Logger log = SafeLogger.of(NodeTask.class);

    private final NodeContext<?, Runnable> node;
    private final NodeLead.Task<C, R> task;
    private final Function<Period, FencedLead<C, R>> leads;

    /** The lead that the task has received, until it ends. */
    private @Nullable FencedLead<C, R> active;

    /** Ends the pause before a restart early, if there is one. */
    private Runnable endPause = () -> {};

    /** @param leads creates the task's view of a period */
    public NodeTask(
            NodeContext<?, Runnable> node,
            Clock clock,
            NodeLead.Task<C, R> task,
            Function<Period, FencedLead<C, R>> leads,
            Supplier<String> whyRevoked) {
        super(node.nodeId(), clock, whyRevoked);
        this.node = node;
        this.task = task;
        this.leads = leads;
        Inspector.of(node).runs(task);
    }

    @Override
    protected void begun() {
        node.signals().send(this::startIfDue);
    }

    @Override
    protected void ended(Period period) {
        if (active != null) {
            node.signals().send(active::end);
            active = null;
        }
        endPause.run();
    }

    private void startIfDue() {
        var period = enter();
        if (period != null) {
            active = leads.apply(period);
            run(active);
        }
    }

    private void run(NodeLead<C, R> lead) {
        if (!lead.isActive()) {
            returned();
            return;
        }
        Inspector.of(node).notifies("the leader's task starts with the fencing token", lead.fencingToken());
        Promise<?> work;
        try {
            work = Objects.requireNonNull(task.start(lead), "the leader's task has returned null instead of a promise");
        } catch (InvariantViolation | StorageException fatal) {
            throw fatal;
        } catch (Exception | StackOverflowError failure) {
            new ExceptionReporter(Inspector.of(node)).threw("the leader's task", failure);
            failed(lead, failure);
            return;
        }
        work.whenDone(outcome -> {
            switch (outcome) {
                case Outcome.Ok<?> done -> returned();
                case Outcome.Failed<?>(RpcError error) -> failed(lead, error);
                case Outcome.Unknown<?>(RpcError error) -> failed(lead, error);
            }
        });
    }

    private void failed(NodeLead<C, R> lead, Throwable failure) {
        if (!lead.isActive()) {
            log.debug("the leader's task has failed after the end of its leadership", failure);
            returned();
            return;
        }
        log.error("the leader's task has failed, and restarts in a second", failure);
        var pause = node.timers().after(RESTART_DELAY, () -> {
            endPause = () -> {};
            run(lead);
        });
        endPause = () -> {
            endPause = () -> {};
            pause.cancel();
            returned();
        };
    }

    private void returned() {
        node.signals().send(() -> {
            leave().ifPresent(Runnable::run);
            startIfDue();
        });
    }
}
