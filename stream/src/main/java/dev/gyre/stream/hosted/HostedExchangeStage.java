package dev.gyre.stream.hosted;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.exchange.Intake;
import dev.gyre.stream.exchange.IntakeKind;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.StageTraits;
import dev.gyre.stream.manifest.Manifest;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.stage.BufferDebloater;
import dev.gyre.stream.stage.ExchangeStage;
import dev.gyre.stream.stage.LookupStage;
import dev.gyre.stream.stage.OperatorChain;
import dev.gyre.stream.stage.RoundMember;
import dev.gyre.stream.stage.StageListener;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * A hosted stage that begins with an exchange or a union. Its {@link Intake} merges the items of all senders.
 *
 * <p>The results of {@code mapAsync} stay at their instance, and need not be serializable, so the host must pass them by
 * reference. Their watermarks stay there too. Only a live rescale needs the same watermark at all instances: after a
 * restart, each one starts from the lowest that is stored with its key groups, which precedes their unanswered records.
 */
public final class HostedExchangeStage extends HostedStage {
    private final Intake intake;
    private final ExchangeStage stage;
    private final List<Integer> senders;
    private final Optional<RoundMember> rounds;
    private final HostedState state;
    private Optional<RestoredState> restored = Optional.empty();

    /**
     * Creates the operators of {@code plan}, which keep their state in {@code state}, and opens its sinks.
     *
     * @param wakeUp is run on any thread when a call of {@code mapAsync} has been answered, and must have {@link #step}
     *     called
     */
    public HostedExchangeStage(HostedState state, Plan.StagePlan plan, Site site, Sender sender, Runnable wakeUp) {
        super(state.plan(), plan, site, StageTraits.isLookup(plan.root()) ? onlyTo(site.worker(), sender) : sender);
        this.state = state;
        senders = plan.kind() == IntakeKind.LOCAL || StageTraits.followsLookup(plan.root())
                ? List.of(site.worker())
                : site.assignment().workers();
        stage = LookupStage.isLookup(chain())
                ? new LookupStage(plan, site.worker(), senders, chain(), new HostListener(), wakeUp)
                : new ExchangeStage(plan, site.worker(), senders, chain(), new HostListener());
        intake = stage.intake();
        rounds = timeGroup().map(group -> new RoundMember(group, plan, chain(), Optional.empty()));
    }

    @Override
    public Optional<RoundMember> rounds() {
        return rounds;
    }

    /**
     * Restores the keyed state. Call this before the first record, even if nothing is stored. The state is checked as if another version
     * of the program had written it.
     *
     * @throws PermanentFailure if some state is of another kind or type than its operator's, would have to move to other key
     *     groups, which this instance cannot read, or does not fit the heap
     */
    public void restore(HostedState.Origin origin, HostedState.Progress progress) throws InterruptedException {
        restored = Optional.of(state.restore(plan(), chain().keyedOperators(), origin, progress));
    }

    private static Sender onlyTo(int own, Sender sender) {
        return (edge, worker, item) -> {
            if (worker == own) {
                sender.send(edge, worker, item);
            } else if (item instanceof Batch) {
                throw new InvariantViolation("worker " + own + " has results of a lookup for worker " + worker);
            }
        };
    }

    /** Ignores flow control, which the host provides, and rejects the events of Gyre's own snapshots and rescales. */
    private static final class HostListener implements StageListener {
        @Override
        public void recordsProcessed(int edge, int sender, int records, BufferDebloater debloater) {}

        @Override
        public void barrierAligned(long snapshot, long watermark, OperatorChain chain) {
            throw notHosted("the barrier of snapshot " + snapshot);
        }

        @Override
        public void partitionFinished(String source, String partition) {
            throw notHosted("a source partition");
        }

        @Override
        public void partitionReleased(int owner, int stage, long version, String partition, Object position) {
            throw notHosted("a source partition");
        }

        @Override
        public void keyGroupReleased(int owner, int stage, long version, int group, List<Optional<Object>> states) {
            throw notHosted("a rescale marker");
        }

        @Override
        public void handOverFinished(int worker, int stage, long version, long watermark) {
            throw notHosted("a rescale marker");
        }

        private static IllegalStateException notHosted(String what) {
            return new IllegalStateException("a hosted stage received " + what + ", which its host must handle");
        }
    }

    /**
     * Returns the watermark to store in a snapshot. The final watermark at the end of the input is left out.
     *
     * @return the watermark, or {@link Operator#NO_TIME} if there has been none
     */
    public long watermark() {
        return intake.frontierBeforeEnd();
    }

    /**
     * Returns whether a stored {@link #watermark} applies to this stage. If all windows and timers are new, the watermark
     * of their predecessors must not make their records late.
     *
     * @param stored the manifest of the program that stored the watermark, if it has left one
     */
    public boolean acceptsWatermarkOf(Optional<Manifest> stored) {
        var owners = chain().timedOperatorNames();
        return stored.map(manifest -> owners.stream().anyMatch(manifest.operators()::containsKey))
                .orElse(true);
    }

    /** Returns whether the stage has enough records that wait for calls. The host must not offer more meanwhile. */
    public boolean isBacklogged() {
        return stage instanceof LookupStage lookup && lookup.isBacklogged();
    }

    /** Returns whether the input has ended while records wait for calls. The host must not end the output meanwhile. */
    public boolean isDraining() {
        return stage instanceof LookupStage lookup && lookup.isDraining();
    }

    /** Returns when {@link #step} should be called even if nothing arrives, or {@link Long#MAX_VALUE} if never. */
    @Override
    public long wakeAt() {
        return stage.wakeAt();
    }

    /** Returns the highest watermark of this stage, and of those behind it as far as the host has passed them on. */
    public long highestReached() {
        return stage.highestReached();
    }

    /** Restores a watermark that {@link #watermark} returned. */
    public void restoreWatermark(long time) {
        if (time != Operator.NO_TIME) {
            stage.restoreWatermark(time);
        }
    }

    /**
     * Queues an item from {@code sender} until {@link #step} processes it.
     *
     * @param input the index of the stage's input
     */
    public void offer(int input, int sender, Item item) {
        intake.offer(input, sender, item);
    }

    /** Ends an input for all senders. */
    public void endInput(int input) {
        senders.forEach(sender -> intake.offer(input, sender, new Item.End()));
    }

    /**
     * Processes one queued item or a part of it, or else calls and their answers. Returns false if there is nothing to do.
     * Check {@link #isReady} first. Restored records may wait for calls, so also call this after a restore.
     */
    public boolean step(LongSupplier clock) {
        try {
            boolean isBusy = stage.processNext(clock);
            if (isBusy && state.isOnDisk()) {
                stage.trimCaches();
            }
            state.checkHeap();
            return isBusy;
        } catch (RuntimeException e) {
            throw state.explain(restored.map(loaded -> loaded.explain(e)).orElse(e));
        } catch (OutOfMemoryError e) {
            throw state.explain(e);
        }
    }
}
