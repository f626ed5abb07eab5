package dev.gyre.examples.leases;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.replica.Context;
import dev.gyre.replica.Machine;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Named locks that are granted in the order of their requests, and are taken away from clients that fall silent.
 *
 * <p>Each lock is a queue of claims, and the first claim holds the lock. A claim is identified by its token, the log
 * index of its {@link Acquire}. The tokens of successive holders therefore rise, and serve as fencing tokens: a resource
 * that refuses any token below the highest that it has seen is safe even from a holder that was paused for too long.
 *
 * <p>Every claim is a lease, which ends unless it is renewed, so a client that dies while it waits delays nobody for
 * long. A reply {@link Held} is valid for {@link #validity}, counted from when the client <em>sent</em> its command. An
 * event {@code Held} may be of any age, so a client that learns of its turn from a watch renews before it acts.
 *
 * <p>Retries, failovers and snapshots need no code here: the replica applies each command once, and stores the timers
 * together with the fields of this class.
 */
public final class Locks implements Machine<Locks.Command, Locks.Reply> {
    /** Bounds the state that clients can create by waiting for one lock. */
    static final int MAX_CLAIMS = 1000;

    private static final Duration MIN_LEASE = Duration.ofSeconds(1);
    private static final Duration MAX_LEASE = Duration.ofHours(1);

    /** A request to the service. */
    public sealed interface Command {}

    /** Joins the queue of a lock. The reply is {@link Held} or {@link Waiting}. */
    public record Acquire(String lock, String owner, Duration lease) implements Command {
        /** Refuses an unusable lease before the command enters the log. */
        public Acquire {
            if (lease.compareTo(MIN_LEASE) < 0 || lease.compareTo(MAX_LEASE) > 0) {
                throw new IllegalArgumentException("the lease must be between a second and an hour, but was " + lease);
            }
        }
    }

    /** Restarts the lease of a claim. The reply is {@link Held}, {@link Waiting}, or {@link Ended} if it is too late. */
    public record Renew(String lock, long token) implements Command {}

    /** Gives up the lock, or the place in its queue. The reply is {@link Ended}. */
    public record Release(String lock, long token) implements Command {}

    /** The state of a claim. Each change of a lock's holder is also published, with the lock's name as the topic. */
    public sealed interface Reply {
        /** Returns the token of the claim. */
        long token();
    }

    /** The claim holds the lock. */
    public record Held(long token, String owner) implements Reply {}

    /** The claim waits behind {@code ahead} others, including the holder. */
    public record Waiting(long token, int ahead) implements Reply {}

    /** The claim has been released, or has expired. */
    public record Ended(long token) implements Reply {}

    private record Claim(String owner, Duration lease) {}

    /** The claims on each lock, by token. A free lock has no entry. */
    private final SortedMap<String, SortedMap<Long, Claim>> queues = new TreeMap<>();

    /** Creates the state in which all locks are free. */
    public Locks() {}

    /**
     * Returns how long a client may rely on a lease. The margin allows for clocks whose rates differ by a tenth, and
     * for three {@linkplain Context#time jumps of the leader's clock}.
     */
    public static Duration validity(Duration lease) {
        return lease.minus(lease.dividedBy(10)).minusMillis(300);
    }

    @Override
    public Reply apply(Command command, Context<Command, Reply> context) {
        return switch (command) {
            case Acquire(var lock, var owner, var lease) -> acquire(lock, new Claim(owner, lease), context);
            case Renew(var lock, long token) -> renew(lock, token, context);
            case Release(var lock, long token) -> release(lock, token, context);
        };
    }

    private Reply acquire(String lock, Claim claim, Context<Command, Reply> context) {
        var queue = queues.computeIfAbsent(lock, name -> new TreeMap<>());
        if (queue.size() >= MAX_CLAIMS) {
            throw new RpcError(ErrorCode.PRECONDITION_FAILED, lock + " has " + MAX_CLAIMS + " claims; try again later");
        }
        queue.put(context.index(), claim);
        if (queue.size() == 1) {
            announceHolder(lock, queue, context);
        }
        return renew(lock, context.index(), context);
    }

    private Reply renew(String lock, long token, Context<Command, Reply> context) {
        var queue = queues.get(lock);
        if (queue == null || !(queue.get(token) instanceof Claim(var owner, var lease))) {
            return new Ended(token);
        }
        // Expiry is a release that the log submits on the client's behalf. This replaces the claim's earlier timer.
        context.schedule(timer(token), lease, new Release(lock, token));
        int ahead = queue.headMap(token).size();
        return ahead == 0 ? new Held(token, owner) : new Waiting(token, ahead);
    }

    private Reply release(String lock, long token, Context<Command, Reply> context) {
        var ended = new Ended(token);
        var queue = queues.get(lock);
        if (queue == null || queue.remove(token) == null) {
            return ended;
        }
        context.cancel(timer(token));
        if (queue.headMap(token).isEmpty()) {
            context.publish(lock, ended);
            if (queue.isEmpty()) {
                queues.remove(lock);
            } else {
                announceHolder(lock, queue, context);
            }
        }
        return ended;
    }

    private static void announceHolder(String lock, SortedMap<Long, Claim> queue, Context<Command, Reply> context) {
        var first = queue.firstEntry();
        context.publish(lock, new Held(first.getKey(), first.getValue().owner()));
    }

    private static String timer(long token) {
        return "expire " + token;
    }
}
