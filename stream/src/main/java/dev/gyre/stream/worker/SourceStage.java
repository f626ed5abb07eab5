package dev.gyre.stream.worker;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.operator.CollisionWarning;
import dev.gyre.stream.operator.ExchangeOutlet;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.PartitionEvent;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A stage at one worker that reads partitions. What concerns the stream as a whole enters the graph here, between two batches, when the worker learns that it is
 * decided.
 */
final class SourceStage {
    private final Plan.StagePlan plan;
    private final int me;
    private final OperatorChain chain;
    /** Names the operators with state, for the log. */
    private final String keyed;

    private final Operator head;
    private final PartitionReaders partitions;
    private final AdaptiveBatchSize pace = new AdaptiveBatchSize();
    /** How many records are read at once, by what comes of them. */
    private int most = ExchangeOutlet.FIRST_WINDOW;

    /** Of a rescale that is not committed yet: partitions that this worker is to read, as they come. */
    private final TreeMap<String, Frame.Partition> coming = new TreeMap<>();

    private final TreeSet<String> awaited = new TreeSet<>();
    private long version;
    private boolean isHeld;
    private boolean isEnded;
    /** Whether it has promised that nothing more comes from here, unless a rescale brings a partition. */
    private boolean toldEnd;

    private boolean isAssigned = true;
    /** Whether a partition may come to a worker that has none, and nobody knows when. */
    private boolean mayComeLater;

    private boolean toldNone;
    private boolean isGone;
    private boolean hadNoRoom;
    /** Something was read, or time has gone on, since what comes of it was handed on last. */
    private boolean hasGathered;

    SourceStage(Plan.StagePlan plan, int me, OperatorChain chain, PartitionReaders partitions) {
        this.plan = plan;
        this.me = me;
        this.chain = chain;
        this.keyed = chain.keyed();
        this.head = chain.heads().getFirst();
        this.partitions = partitions;
    }

    Plan.StagePlan plan() {
        return plan;
    }

    OperatorChain chain() {
        return chain;
    }

    PartitionReaders partitions() {
        return partitions;
    }

    boolean isEnded() {
        return isEnded;
    }

    void open(String name, Optional<Object> position) {
        toldNone = false;
        try {
            partitions.open(name, position);
        } catch (Exception | Error e) {
            throw chain.sourceFailure(plan.root().name(), e);
        }
    }

    /** Reads a batch. Whether there may be another: when all partitions that may have something were asked, {@link #wakeAt} says when there is more. */
    boolean step(long nowNanos, LongSupplier clock) {
        try {
            return read(nowNanos, clock);
        } catch (Exception | Error e) {
            throw chain.sourceFailure(plan.root().name(), e);
        }
    }

    private boolean read(long nowNanos, LongSupplier clock) {
        if (partitions.isEmpty()) {
            tellEnd();
            return false;
        }
        if (hadNoRoom) {
            head.news(new PartitionEvent.Resumes(nowNanos));
        }
        if (!keyed.isEmpty()) {
            CollisionWarning.at(keyed);
        }
        long before = clock.getAsLong();
        int asked = Math.min(most, pace.most());
        boolean hasRead = !isHeld && chain.isReady() && partitions.poll(nowNanos, asked);
        if (hasRead) {
            pace.took(partitions.hadMore() ? asked : 1, clock.getAsLong() - before);
            NonInlinedCall.run(head::pause);
            most = chain.mostAfter(partitions.hadMore() ? asked : 0);
        }
        hadNoRoom = !chain.isReady();
        boolean isQuiet = !hadNoRoom && (!hasRead || (!partitions.isEmpty() && partitions.isDry(nowNanos)));
        if (isQuiet) {
            head.news(new PartitionEvent.Quiet(nowNanos));
        }
        hasGathered |= hasRead || !chain.tellers().isEmpty();
        return hasRead && !isQuiet;
    }

    /** @param flushes whether what was gathered is to go on now */
    void endTurn(boolean flushes) {
        if (flushes && hasGathered) {
            hasGathered = false;
            chain.flush();
        }
    }

    /** See {@link Worker#partitionsAssigned}. */
    void assigned(boolean are, boolean areSoFar) {
        isAssigned = are;
        mayComeLater = areSoFar;
    }

    /**
     * What this worker was to read is read, though others still read theirs. That is a promise, and not silence: whoever is silent is not waited for, and what is still open of these records behind the next
     * exchange would come late.
     */
    private void tellEnd() {
        boolean isPartitionComing =
                !awaited.isEmpty() || !coming.isEmpty(); // it has a time, which is not to be run ahead of
        if (mayComeLater && !toldNone && !isEnded && !isGone && !isPartitionComing) {
            toldNone = true;
            head.idle();
            chain.flush();
        }
        if (isAssigned && !toldEnd && !isEnded && !isGone && !isPartitionComing) {
            toldEnd = true;
            head.epoch(Long.MAX_VALUE);
            chain.flush();
        }
    }

    /** When this stage is to be stepped again though nothing comes from outside. {@link Long#MAX_VALUE}: never; it may be that it has no room. */
    long wakeAt() {
        if (!chain.isReady() || isHeld) {
            return Long.MAX_VALUE;
        }
        long earliest = partitions.wakeAt();
        for (var teller : chain.tellers()) {
            earliest = Math.min(earliest, teller.wakeAt());
        }
        return earliest;
    }

    /** Whether nothing is read for now: behind the barrier of a snapshot with which the job is to stop. */
    void hold(boolean held) {
        isHeld = held;
    }

    /** Sends a control item behind all that was read. */
    void pass(Item.Control item) {
        chain.outlets().forEach(outlet -> outlet.control(item));
    }

    /** Makes this a stage of a worker that joins. */
    void join(Rescale rescale) {
        version = rescale.version();
        chain.mark(rescale);
    }

    /** From here on the assignment of a portion is used that is not the last: partitions stay where they are. */
    void migrate(Rescale portion) {
        version = portion.version();
        pass(new Item.Marker(portion));
    }

    /**
     * From here on the new assignment is used.
     *
     * @param owners who reads each of the source's partitions when the rescale is committed
     * @param send sends a partition to a worker
     */
    void rescale(Rescale rescale, Map<String, Integer> owners, Consumer<Moved> send) {
        version = rescale.version();
        chain.flush();
        head.news(new PartitionEvent.Restart());
        toldEnd = false;
        toldNone = false;
        pass(new Item.Marker(rescale));
        await(owners); // first: what comes may be behind what stays
        owners.forEach((name, owner) -> {
            if (owner != me) {
                partitions.release(name).ifPresent(position -> send.accept(new Moved(name, owner, position)));
            }
        });
        if (!rescale.to().workers().contains(me)) {
            pass(new Item.Goodbye());
            isGone = true;
        }
    }

    /** Partitions will come when the rescale is committed. */
    void await(Map<String, Integer> owners) {
        owners.forEach((name, owner) -> {
            if (owner == me && !partitions.has(name)) {
                head.news(new PartitionEvent.Comes(name));
                if (!coming.containsKey(name)) {
                    awaited.add(name);
                }
            }
        });
    }

    /** A partition that another worker is to read on. */
    record Moved(String name, int owner, Object position) {}

    void coming(Frame.Partition partition) {
        if (partition.version() < version) {
            throw new InvariantViolation(partition + " came to worker " + me + " after version " + version + " began");
        }
        awaited.remove(partition.name());
        coming.put(partition.name(), partition);
    }

    /** Whether all that a rescale means for this stage is done. */
    boolean hasRescaled(long toVersion) {
        return version >= toVersion && awaited.isEmpty();
    }

    /** @param isFinished whether it was decided meanwhile that a partition which has come is at its end */
    void committed(Predicate<String> isFinished) {
        coming.forEach((name, partition) -> {
            if (isFinished.test(name)) {
                partitions.keep(name, partition.position());
                head.news(new PartitionEvent.Goes(name));
            } else {
                open(name, Optional.of(partition.position()));
            }
        });
        coming.clear();
    }

    /** There will be no more partitions, and those that there were are read. */
    void end() {
        if (!isEnded && !isGone) {
            isEnded = true;
            if (!toldEnd) {
                head.epoch(Long.MAX_VALUE);
            }
            head.end();
        }
    }

    @Override
    public String toString() {
        return plan.root()
                + (chain.isReady() ? "" : " without room")
                + (isEnded ? " ended" : "")
                + (coming.isEmpty() ? "" : " awaits " + coming.keySet());
    }
}
