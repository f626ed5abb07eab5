package dev.gyre.stream.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.autoscale.Autoscaler;
import dev.gyre.stream.autoscale.AutoscalerSettings;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.metrics.Recommendation;
import dev.gyre.stream.monitor.JobMonitor;
import dev.gyre.stream.monitor.WorkerMonitor;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a job's {@link Autoscaler} while this node is the leader, and requests the rescales that it recommends. Nothing of
 * it is replicated: a new leader observes the job for a full window before it changes anything.
 */
final class AutoscaleDriver {
    private static final Logger log = SafeLogger.of(AutoscaleDriver.class);

    private final NodeContext<?, ?> node;
    private final AutoscalerSettings settings;
    private final ControlState state;
    private final JobMonitor monitor;
    private final Function<Request, Promise<Answer>> requests;
    private @Nullable Autoscaler policy;
    private long observeAtNanos;
    private long requestAtNanos;
    private boolean isRequestPending;

    AutoscaleDriver(
            NodeContext<?, ?> node,
            AutoscalerSettings settings,
            ControlState state,
            JobMonitor monitor,
            Function<Request, Promise<Answer>> requests) {
        this.node = node;
        this.settings = settings;
        this.state = state;
        this.monitor = monitor;
        this.requests = requests;
        this.observeAtNanos = node.nowNanos();
        this.requestAtNanos = node.nowNanos();
    }

    /**
     * Observes the job if that is due.
     *
     * @param isInCharge whether this node is the leader, and its state is up to date
     */
    void tick(boolean isInCharge) {
        long nowNanos = node.nowNanos();
        if (!isInCharge) {
            policy = null;
            monitor.recommended(Optional.empty());
        } else if (nowNanos - observeAtNanos >= 0) {
            observeAtNanos = nowNanos + WorkerMonitor.INTERVAL_NANOS;
            if (policy == null) {
                policy = new Autoscaler(settings);
            }
            var recommendation = policy.observe(monitor.metrics(), nowNanos);
            monitor.recommended(Optional.of(recommendation));
            if (!settings.isAdviceOnly() && !isRequestPending && nowNanos - requestAtNanos >= 0) {
                follow(recommendation, nowNanos);
            }
        }
    }

    private void follow(Recommendation recommendation, long nowNanos) {
        int current = state.workers().size();
        int workers = Math.min(
                recommendation.workers(), Math.max(current, state.eligible().size()));
        // A cluster that has lost or drained a worker returns to its desired number by itself.
        boolean isReturning = workers > current && state.desiredWorkers().equals(Optional.of(workers));
        if (state.phase() != JobPhase.RUNNING || workers == current || isReturning) {
            return;
        }
        log.info("{}: autoscaling from {} to {} workers: {}", node.nodeId(), current, workers, recommendation.reason());
        isRequestPending = true;
        var id = "autoscale-" + node.nodeId() + "-" + state.version() + "-" + nowNanos;
        requests.apply(new Request.RescaleTo(id, workers)).whenDone(outcome -> {
            isRequestPending = false;
            if (!(outcome instanceof Outcome.Ok<Answer>(Answer.Done done))) {
                log.warn("{}: the job could not be autoscaled to {} workers: {}", node.nodeId(), workers, outcome);
                requestAtNanos = node.nowNanos() + settings.window().toNanos();
            }
        });
    }
}
