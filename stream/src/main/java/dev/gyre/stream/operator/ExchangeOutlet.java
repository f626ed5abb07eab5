package dev.gyre.stream.operator;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.exchange.Rescale;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The sending end of an exchange, which routes each record to the worker that owns its key group.
 *
 * <p><b>Batching.</b> Records are buffered per receiver, and sent when a batch is full or the stage calls
 * {@link #flush}. Watermarks wait for the next flush too: a watermark may be delayed but must never overtake a record,
 * and this way it does not cut batches short. Barriers and rescale markers flush first.
 *
 * <p><b>Flow control.</b> Each receiver grants credit, counted in records. The stage takes in more input only while
 * {@linkplain #isReady every receiver has credit}, so the credit can be overdrawn by at most the output of one input
 * batch.
 *
 * <p><b>Rescaling.</b> A marker goes to both the old and the new receivers, and records after it are routed by the new
 * assignment.
 */
public final class ExchangeOutlet extends Terminal {
    /**
     * The most records that may be in flight from one sender to one receiver. It is enough to keep either of them busy
     * while the other is not scheduled.
     */
    public static final int MAX_CREDIT = 16 * Batch.CAPACITY;

    /**
     * The credit before a receiver has shown its speed. It is small, because a slow receiver may need a second for
     * these records, while a fast one soon grants more.
     */
    public static final int INITIAL_CREDIT = 16;

    /**
     * The size below which a batch is copied into arrays that fit it. Credit bounds the number of records in flight, so
     * without this, a source that emits one record at a time would fill the heap with almost empty batches.
     */
    private static final int SMALL_BATCH = Batch.CAPACITY / 4;

    private final int edge;
    private final ItemTransport transport;
    private final int shift;
    private final boolean isLocal;
    private Peer[] peers;
    private Peer[] byGroup;
    private long watermark = NO_TIME;
    private long sentWatermark = NO_TIME;
    /** Whether the last item sent was the idle signal. */
    private boolean isIdle;

    private boolean isEnded;
    private @Nullable PreExchangeBuffer combiner;

    /** The credit and the open batch of one receiver. */
    private static final class Peer {
        final int worker;
        int credit = INITIAL_CREDIT;
        /** The size of the receiver's last grant. */
        int lastGrant = INITIAL_CREDIT / 4;

        final FanOutEstimate fanOut = new FanOutEstimate();
        long sent;

        @Nullable Batch open;

        Peer(int worker) {
            this.worker = worker;
        }

        /** Returns the number of records that are buffered for this receiver. */
        int buffered() {
            return open == null ? 0 : open.size();
        }
    }

    private ExchangeOutlet(int edge, Assignment assignment, boolean isLocal, ItemTransport transport) {
        this.edge = edge;
        this.transport = transport;
        this.isLocal = isLocal;
        this.shift = Assignment.shiftOf(assignment.groups());
        this.peers = assignment.workers().stream().map(Peer::new).toArray(Peer[]::new);
        this.byGroup = routes(assignment);
    }

    /** Creates an outlet that routes by {@code assignment} until a rescale marker replaces it. */
    public static ExchangeOutlet to(Assignment assignment, int edge, ItemTransport transport) {
        return new ExchangeOutlet(edge, assignment, false, transport);
    }

    /** Creates an outlet to another stage of the same worker, as needed for a union. */
    public static ExchangeOutlet local(int me, int edge, ItemTransport transport) {
        return new ExchangeOutlet(edge, Assignment.of(0, 2, List.of(me)), true, transport);
    }

    private Peer[] routes(Assignment assignment) {
        var routes = new Peer[assignment.groups()];
        for (int group = 0; group < routes.length; group++) {
            int owner = assignment.owner(group);
            routes[group] = peer(owner)
                    .orElseThrow(() -> new InvariantViolation("edge " + edge + " does not lead to worker " + owner));
        }
        return routes;
    }

    private Optional<Peer> peer(int worker) {
        return Arrays.stream(peers).filter(peer -> peer.worker == worker).findFirst();
    }

    /** Returns whether this outlet leads to another stage of the same worker. */
    public boolean isLocal() {
        return isLocal;
    }

    /** Returns the number of this outlet's edge in the plan. */
    public int edge() {
        return edge;
    }

    /** Registers the buffer directly upstream, which must be flushed before any control item is sent. */
    public void setCombiner(PreExchangeBuffer operator) {
        combiner = operator;
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        var peer = byGroup[hash >>> shift];
        var batch = peer.open;
        boolean isFull;
        if (key instanceof Long number) { // stored unboxed, so that escape analysis can remove the box
            if (batch == null || !batch.takes(time)) {
                batch = open(peer, true, time);
            }
            isFull = batch.addLongKey(number, hash, value, time);
        } else {
            if (batch == null || batch.hasLongKeys()) {
                batch = open(peer, false, time);
            }
            isFull = batch.add(key, hash, value, time);
        }
        if (isFull) {
            send(peer);
        }
    }

    /** Sends a record to every receiver. */
    void recordToAll(Object key, int hash, Object value, long time) {
        for (var peer : peers) {
            var batch = peer.open == null ? open(peer, false, time) : peer.open;
            if (batch.add(key, hash, value, time)) {
                send(peer);
            }
        }
    }

    /**
     * Opens the most compact kind of batch that can hold a record. If a batch of another kind is open, it is widened to
     * hold any record, so that mixed records still fill whole batches.
     */
    private Batch open(Peer peer, boolean isLongKey, long time) {
        var batch = peer.open;
        if (batch == null) {
            batch = isLongKey ? Batch.withLongKeys(time != NO_TIME) : new Batch();
        } else {
            batch = batch.asObjects();
        }
        peer.open = batch;
        return batch;
    }

    /** Sends a receiver's open batch. */
    private void send(Peer peer) {
        var records = peer.open;
        if (records == null || records.size() == 0) {
            return;
        }
        isIdle = false;
        peer.sent += records.size();
        peer.credit -= records.size();
        if (records.size() < SMALL_BATCH) {
            transport.send(edge, peer.worker, records.takeOut());
        } else {
            peer.open = null;
            transport.send(edge, peer.worker, records);
        }
    }

    @Override
    public long downstreamWatermark() {
        return transport.downstreamWatermark(edge);
    }

    @Override
    public long highestDownstream() {
        return transport.highestDownstream(edge);
    }

    /** Returns whether the receivers wait for a lower watermark than this outlet's, which another sender holds back. */
    public boolean isAhead() {
        return watermark > downstreamWatermark();
    }

    /** Returns whether every receiver has credit left. If not, the stage must not take in more records. */
    public boolean isReady() {
        for (var peer : peers) {
            if (peer.credit <= peer.buffered()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns how many records the stage should take in next, so that no receiver gets much more than its last grant.
     *
     * @param taken the number of records taken in since the previous call, or 0 if unknown
     */
    public int maxInput(int taken) {
        int most = Batch.CAPACITY;
        for (var peer : peers) {
            most = Math.min(most, peer.fanOut.maxInput(taken, peer.sent + peer.buffered(), peer.lastGrant));
        }
        return most;
    }

    /**
     * Adds credit from a receiver.
     *
     * @param records the number of additional records; negative if the receiver has slowed down and takes credit back
     */
    public void addCredit(int worker, int records) {
        for (var peer : peers) {
            if (peer.worker == worker) {
                peer.credit += records;
                peer.lastGrant = records > 0 ? records : Math.max(1, peer.credit);
            }
        }
    }

    /** Sends all buffered records, followed by the watermark if it has advanced. */
    public void flush() {
        for (var peer : peers) {
            send(peer);
        }
        if (watermark > sentWatermark) {
            sentWatermark = watermark;
            isIdle = false;
            broadcast(new Item.Epoch(watermark));
        }
    }

    private void broadcast(Item item) {
        for (var peer : peers) {
            transport.send(edge, peer.worker, item);
        }
    }

    @Override
    public void watermark(long time) {
        watermark = time;
    }

    @Override
    public void partitionEvent(PartitionEvent event) {
        if (event instanceof PartitionEvent.Restart) {
            watermark = NO_TIME;
            sentWatermark = NO_TIME;
            isIdle = false;
        } else if (event instanceof PartitionEvent.Active && isIdle && !isEnded) {
            isIdle = false;
            broadcast(new Item.Epoch(sentWatermark)); // any watermark ends the idleness of a channel
        }
    }

    @Override
    public void idle() {
        flush();
        isIdle = true;
        broadcast(new Item.Idle());
    }

    @Override
    public void end() {
        flush();
        isEnded = true;
        broadcast(new Item.End());
    }

    /** Sends a control item to every receiver, after all earlier records. */
    public void control(Item.Control item) {
        if (combiner != null) {
            combiner.flush();
        }
        flush();
        if (item instanceof Item.Marker(var rescale) && !isLocal) {
            rescale(rescale, item);
        } else {
            broadcast(item);
        }
        if (item instanceof Item.Marker && !isEnded) {
            repeatTimeStatus();
        }
        if (item instanceof Item.Goodbye) {
            // A watermark may still arrive and is then sent to no one. A record would be a bug, and fails.
            peers = new Peer[0];
            byGroup = new Peer[0];
        }
    }

    /**
     * Repeats the watermark and the idle signal after a marker. Receivers forget both at a marker, because partitions
     * may have moved, and a joining worker has never heard them.
     */
    private void repeatTimeStatus() {
        if (watermark != NO_TIME) {
            sentWatermark = watermark;
            broadcast(new Item.Epoch(watermark));
        }
        if (isIdle) {
            broadcast(new Item.Idle());
        }
    }

    /** Sends the marker to the old and the new receivers, and switches to the new assignment. */
    private void rescale(Rescale rescale, Item marker) {
        var all = new TreeSet<>(rescale.to().workers());
        for (var peer : peers) {
            all.add(peer.worker);
        }
        var next = new ArrayList<Peer>();
        for (int worker : all) {
            transport.send(edge, worker, marker);
            if (rescale.to().workers().contains(worker)) {
                next.add(peer(worker).orElseGet(() -> new Peer(worker)));
            }
            if (!rescale.from().workers().contains(worker) && isEnded) {
                transport.send(edge, worker, new Item.End());
            }
        }
        peers = next.toArray(Peer[]::new);
        byGroup = routes(rescale.to());
    }
}
