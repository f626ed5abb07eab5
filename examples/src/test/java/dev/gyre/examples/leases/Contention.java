package dev.gyre.examples.leases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.examples.leases.Locks.Acquire;
import dev.gyre.examples.leases.Locks.Command;
import dev.gyre.examples.leases.Locks.Ended;
import dev.gyre.examples.leases.Locks.Held;
import dev.gyre.examples.leases.Locks.Release;
import dev.gyre.examples.leases.Locks.Renew;
import dev.gyre.examples.leases.Locks.Reply;
import dev.gyre.examples.leases.Locks.Waiting;
import dev.gyre.replica.NodeClient;
import dev.gyre.replica.Published;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.ReplicaSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * One simulated run in which three workers contend for a lock. They renew, release, and sometimes fall silent. Mutual
 * exclusion is judged by what the workers believe, in the simulator's true time, and not by what the servers say.
 */
final class Contention {
    private static final String LOCK = "printer";
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final long NO_CLAIM = 0;

    private final SimulationRun<ReplicaProtocol> run;
    private final List<Worker> workers = new ArrayList<>();
    private final SortedSet<Long> usedTokens = new TreeSet<>();

    Contention(SimulationRun<ReplicaProtocol> run, ReplicaSpec<Command, Reply, ?> spec) {
        this.run = run;
        for (var name : List.of("alice", "bob", "carol")) {
            workers.add(new Worker(name, NodeClient.in(run, spec)));
        }
    }

    void start() {
        for (var worker : workers) {
            run.every(Duration.ofMillis(500), worker::act);
            worker.client.watch(LOCK, 0, worker::watched).whenDone(ended -> {
                throw new AssertionError("the watch has ended: " + ended);
            });
        }
        run.check(this::check);
    }

    private void check() {
        var events = workers.getFirst().events;
        assertThat(workers).allSatisfy(worker -> assertThat(worker.events).isEqualTo(events));
        assertThat(events.stream().map(Reply::token)).as("the watched tokens").containsAll(usedTokens);
        assertThat(events.size() % 2)
                .as("holders left after all leases ran out")
                .isZero();
        run.sometimes("the lock changes hands", usedTokens.size() > 1);
        run.sometimes("a waiter gets the lock", workers.stream().anyMatch(worker -> worker.wasWoken));
        run.sometimes("a holder falls silent", workers.stream().anyMatch(worker -> worker.hasAbandoned));
    }

    private final class Worker {
        private final String name;
        private final NodeClient<Command, Reply> client;
        private final List<Reply> events = new ArrayList<>();
        private long token = NO_CLAIM;
        private long heldToken = NO_CLAIM;
        private long heldUntilNanos;
        private boolean isBusy;
        private boolean wasWoken;
        private boolean hasAbandoned;

        Worker(String name, NodeClient<Command, Reply> client) {
            this.name = name;
            this.client = client;
        }

        boolean believesItHolds() {
            return run.nowNanos() < heldUntilNanos;
        }

        void act() {
            if (isBusy) {
                return;
            }
            int dice = run.random().nextInt(10);
            if (token == NO_CLAIM) {
                send(new Acquire(LOCK, name, LEASE));
            } else if (dice == 0) {
                // The worker stops renewing, but relies on its lease to the end.
                hasAbandoned |= believesItHolds();
                token = NO_CLAIM;
            } else if (dice == 1) {
                if (heldToken == token) {
                    heldUntilNanos = 0;
                }
                send(new Release(LOCK, token));
                token = NO_CLAIM;
            } else {
                send(new Renew(LOCK, token));
            }
        }

        /** Sends a command, which the client retries. If it gives up, the next action carries on. */
        private void send(Command command) {
            long validUntilNanos = run.nowNanos() + Locks.validity(LEASE).toNanos();
            isBusy = true;
            client.submit(command, LEASE).whenDone(outcome -> {
                isBusy = false;
                if (outcome instanceof Outcome.Ok<Reply>(var reply)) {
                    token = reply instanceof Ended ? NO_CLAIM : reply.token();
                    if (reply instanceof Held && run.nowNanos() < validUntilNanos) {
                        hold(validUntilNanos);
                    }
                }
            });
        }

        private void hold(long untilNanos) {
            assertThat(workers)
                    .filteredOn(other -> other.believesItHolds() && other.heldToken != token)
                    .extracting(other -> other.name + " with token " + other.heldToken)
                    .as("the other holders when %s holds token %d", name, token)
                    .isEmpty();
            assertThat(usedTokens.tailSet(token + 1))
                    .as("the higher tokens used before %d", token)
                    .isEmpty();
            usedTokens.add(token);
            heldToken = token;
            heldUntilNanos = untilNanos;
        }

        /** Without gaps or duplicates, the events alternate: a claim holds the lock, and then the same claim ends. */
        boolean watched(Published<Reply> published) {
            var event = published.event();
            switch (events.isEmpty() ? new Ended(NO_CLAIM) : events.getLast()) {
                case Held held ->
                    assertThat(event).as("the event after %s", held).isEqualTo(new Ended(held.token()));
                case Ended ended -> {
                    assertThat(event).as("the event after %s", ended).isInstanceOf(Held.class);
                    assertThat(event.token()).as("the next token").isGreaterThan(ended.token());
                }
                case Waiting waiting -> throw new AssertionError("published: " + waiting);
            }
            events.add(event);
            if (event instanceof Held && event.token() == token && heldToken != token && !isBusy) {
                wasWoken = true;
                send(new Renew(LOCK, token));
            }
            return true;
        }
    }
}
