package dev.gyre.stream.testing;

import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.exchange.Intake;
import dev.gyre.stream.exchange.IntakeKind;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.operator.ExchangeOutlet;
import dev.gyre.stream.operator.Operator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/**
 * One worker's end of an exchange, which feeds an {@link OperatorKit}. The caller plays the worker's source and all other workers.
 * Records pass one at a time, with the least possible credit.
 */
final class DistributorKit {
    /** The number of key groups: enough for a few workers, and few enough to inspect. */
    static final int GROUPS = 64;

    private final int me;
    private final Assignment assignment;
    private final ExchangeOutlet outlet;
    private final Intake intake;
    private final ArrayDeque<Message> local = new ArrayDeque<>();
    private final TreeMap<Integer, List<Message>> sent = new TreeMap<>();
    private final TreeMap<Integer, Integer> creditToReturn = new TreeMap<>();

    private DistributorKit(int me, Assignment assignment) {
        this.me = me;
        this.assignment = assignment;
        this.intake = new Intake(me, 1, assignment.workers(), IntakeKind.FROM_SOURCES, this::consumed);
        this.outlet = ExchangeOutlet.to(assignment, 0, (edge, worker, item) -> send(worker, item));
        assignment.workers().forEach(worker -> outlet.addCredit(worker, 1 - ExchangeOutlet.INITIAL_CREDIT));
    }

    /**
     * Returns a kit for the exchange at worker {@code me}.
     *
     * @param workers the numbers of all workers, including {@code me}
     * @throws IllegalArgumentException if {@code workers} does not contain {@code me}
     */
    static DistributorKit of(int me, Collection<Integer> workers) {
        if (!workers.contains(me)) {
            throw new IllegalArgumentException("worker " + me + " is not one of the workers " + workers);
        }
        return new DistributorKit(me, Assignment.of(1, GROUPS, workers));
    }

    /**
     * Returns the smallest {@code long} key, starting at {@code from}, that belongs to {@code worker}. The worker must
     * be one of the kit's workers, or this method does not return.
     */
    long keyOf(int worker, long from) {
        long key = from;
        while (ownerOf(key) != worker) {
            key++;
        }
        return key;
    }

    private int ownerOf(Object key) {
        return assignment.owner(assignment.group(KeyHash.of(key)));
    }

    Assignment assignment() {
        return assignment;
    }

    long frontier() {
        return intake.frontier();
    }

    /** Queues a message that this worker sends into the exchange. It is routed by a later {@link #step}. */
    void sendLocal(Message message) {
        local.add(message);
    }

    /**
     * Queues a message that arrives at this worker from {@code worker}.
     *
     * @throws IllegalArgumentException if {@code worker} is not one of the other workers, or if the message is a record
     *     whose key does not belong to this worker
     */
    void sendRemote(int worker, Message message) {
        if (worker == me || !assignment.workers().contains(worker)) {
            throw new IllegalArgumentException(
                    "worker " + worker + " is not one of the other workers in " + assignment);
        }
        if (message instanceof Message.Data(var key, var value, var time) && !key.equals(Operator.NO_KEY)) {
            if (ownerOf(key) != me) {
                throw new IllegalArgumentException("key " + key + " belongs to worker " + ownerOf(key)
                        + ", so it cannot be sent to worker " + me + "; use keyOf to find a suitable key");
            }
        }
        intake.offer(0, worker, item(message));
    }

    private static Item item(Message message) {
        return switch (message) {
            case Message.Control(var item) -> item;
            case Message.Data(var key, var value, var time) -> {
                var batch = new Batch(1);
                batch.add(key, hash(key), value, time);
                yield batch;
            }
        };
    }

    static int hash(Object key) {
        return key.equals(Operator.NO_KEY) ? 0 : KeyHash.of(key);
    }

    /**
     * Routes queued local messages as far as credit allows, and then takes at most one item from the merged input.
     *
     * @return the messages that were delivered to this worker
     */
    List<Message> step() {
        pass();
        pass();
        var item = intake.poll();
        return item == null ? List.of() : messages(item);
    }

    /** Routes queued local messages while there is credit, and then renews the credit. */
    private void pass() {
        while (!local.isEmpty() && outlet.isReady()) {
            pass(local.poll());
        }
        outlet.flush();
        creditToReturn.forEach(outlet::addCredit);
        creditToReturn.clear();
    }

    private void pass(Message message) {
        switch (message) {
            case Message.Data(var key, var value, var time) -> {
                outlet.record(key, hash(key), value, time);
                outlet.flush();
            }
            case Message.Control(Item.Epoch(var time)) -> {
                outlet.watermark(time);
                outlet.flush();
            }
            case Message.Control(Item.Idle idle) -> outlet.idle();
            case Message.Control(Item.End end) -> {
                outlet.watermark(Long.MAX_VALUE);
                outlet.end();
            }
            case Message.Control(var other) -> outlet.control(other);
        }
    }

    private void send(int worker, Item item) {
        if (worker == me) {
            intake.offer(0, me, item);
            return;
        }
        sent.computeIfAbsent(worker, absent -> new ArrayList<>()).addAll(messages(item));
        if (item instanceof Batch batch) {
            creditToReturn.merge(worker, batch.size(), Integer::sum);
        }
    }

    private void consumed(int edge, int sender, int records) {
        if (sender == me) {
            outlet.addCredit(me, records);
        }
    }

    private static List<Message> messages(Item item) {
        return switch (item) {
            case Item.Control control -> List.of(new Message.Control(control));
            case Batch some -> {
                var batch = some.asObjects();
                var records = new ArrayList<Message>();
                for (int i = 0; i < batch.size(); i++) {
                    records.add(new Message.Data(batch.keys[i], batch.values[i], batch.times[i]));
                }
                yield records;
            }
        };
    }

    /** Returns and clears the messages that this worker has sent to {@code worker}. */
    List<Message> sent(int worker) {
        var out = sent.remove(worker);
        return out == null ? List.of() : List.copyOf(out);
    }

    /** Returns whether all local messages have been routed. Some may still be waiting in the intake. */
    boolean isQuiet() {
        return local.isEmpty();
    }

    @Override
    public String toString() {
        return "unsent " + local + ", intake " + intake;
    }
}
