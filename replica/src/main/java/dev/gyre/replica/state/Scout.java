package dev.gyre.replica.state;

import dev.gyre.core.log.LogText;
import dev.gyre.raft.engine.Attempt;
import dev.gyre.replica.Machine;
import dev.gyre.replica.wire.Call;
import dev.gyre.replica.wire.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Finds the further bad commands of a burst, so that one rollback serves them all. It tries the rest of the log on a machine that
 * has halted, and will be discarded.
 *
 * <p>That machine may be half changed, so a command that throws on it is not certain to be bad. It is therefore suspected only if
 * it throws like the call that has halted the machine. Refusing a good command is safe while no client has a reply to it.
 *
 * @param cause what the call has thrown
 * @param after the {@linkplain Suspect#place place} of the last command that the machine has been given
 */
record Scout<C, R>(Machine<C, R> machine, Codecs<C, R> codecs, Ledger ledger, Throwable cause, Call after) {
    /** Returns the first suspects in the entries, which are given by their indexes, up to a size. */
    List<Suspect> search(SortedMap<Long, Entry> entries, int maxBytes) {
        var suspects = new ArrayList<Suspect>();
        int room = maxBytes;
        for (var entry : entries.entrySet()) {
            int number = 0;
            for (var request : requestsOf(entry.getValue())) {
                for (var command : request.commands()) {
                    var place = new Call(entry.getKey(), ++number);
                    var suspect =
                            place.compareTo(after) > 0 ? examine(place, request, command) : Optional.<Suspect>empty();
                    room -= suspect.map(Suspect::maxBytes).orElse(0);
                    if (room < 0) {
                        return suspects;
                    }
                    suspect.ifPresent(suspects::add);
                }
            }
        }
        return suspects;
    }

    private static List<Entry.Commands> requestsOf(Entry entry) {
        return entry.operation() instanceof Entry.Turn(var requests) ? requests : List.of();
    }

    private Optional<Suspect> examine(Call place, Entry.Commands request, Command command) {
        if (!(command instanceof Command.Sent(var bytes))) {
            return Optional.empty();
        }
        ledger.counters.index++;
        var context = new EntryContext<>(ledger, codecs);
        context.open(request.first().session());
        return Attempt.of(
                        () -> Calls.answer(machine, codecs.decodeCommand(bytes, request.isOrdered()), context, codecs))
                .failure()
                .filter(this::isAlike)
                .map(thrown -> new Suspect(place, LogText.truncate(thrown.toString())));
    }

    /** Compiled code may throw the JVM's own exceptions without a stack trace. */
    private boolean isAlike(Throwable thrown) {
        var sites = Stream.of(cause, thrown)
                .flatMap(each -> Stream.of(each.getStackTrace()).limit(1));
        return thrown.getClass() == cause.getClass() && sites.distinct().count() <= 1;
    }
}
