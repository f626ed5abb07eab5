package dev.gyre.bench.bugs.paxos;

import dev.gyre.bench.bugs.support.Journal;
import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.Storage;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The acceptor of all keys on one node. A reply waits until the state that it reveals is durable. */
final class Acceptor {
    /** The state of one key. Ballots are positive. */
    record Register(
            long key,
            long promised,
            long accepted,
            @Nullable Long value) {}

    private final SortedMap<Long, Register> registers = new TreeMap<>();

    /** The registers as they were when they were pruned. */
    private final Set<Register> pruned = new HashSet<>();

    private final PlantedBug<PaxosBug> bug;
    private final Journal<Register> journal;

    Acceptor(Storage storage, PlantedBug<PaxosBug> bug) {
        this.bug = bug;
        journal = new Journal<>(storage, "registers", Register.class, Journal.Flaw.NONE, this::restore);
    }

    private void restore(Register stored) {
        long accepted = bug.is(PaxosBug.BALLOTS_CONFUSED_AT_RESTART) ? stored.promised() : stored.accepted();
        registers.put(stored.key(), new Register(stored.key(), stored.promised(), accepted, stored.value()));
    }

    Register register(long key) {
        return registers.getOrDefault(key, new Register(key, 0, 0, null));
    }

    void prepare(Msg.Prepare request, boolean isLocal, Consumer<Msg.Paxos> reply) {
        var old = register(request.key());
        if (request.ballot() < old.promised()) {
            reply.accept(new Msg.Rejected(old.key(), request.ballot(), old.promised()));
            return;
        }
        var updated = new Register(old.key(), request.ballot(), old.accepted(), old.value());
        registers.put(old.key(), updated);
        if (isLocal || !bug.is(PaxosBug.PROMISE_NOT_PERSISTED)) {
            journal.append(updated);
        }
        var promise = new Msg.Prepared(old.key(), request.ballot(), old.accepted(), old.value());
        journal.whenDurable(() -> reply.accept(promise));
    }

    /** Stops rejecting the proposals below a ballot, until the key's next promise. The newer value still prevails. */
    void prune(long key, long ballot) {
        var current = register(key);
        if (current.promised() == ballot && current.accepted() == ballot) {
            pruned.add(current);
        }
    }

    void accept(Msg.Accept request, Consumer<Msg.Paxos> reply) {
        var old = register(request.key());
        if (request.ballot() < old.promised() && pruned.contains(old)) {
            reply.accept(new Msg.Accepted(old.key(), request.ballot()));
            return;
        }
        if (request.ballot() < old.promised()) {
            reply.accept(new Msg.Rejected(old.key(), request.ballot(), old.promised()));
            return;
        }
        long promised = bug.is(PaxosBug.ACCEPT_KEEPS_PROMISE) ? old.promised() : request.ballot();
        var updated = new Register(old.key(), promised, request.ballot(), request.value());
        registers.put(old.key(), updated);
        journal.append(updated);
        journal.whenDurable(() -> reply.accept(new Msg.Accepted(old.key(), request.ballot())));
    }
}
