package dev.gyre.stream.lookup;

import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.process.ProcessOperator;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.StateTable;
import dev.gyre.stream.window.TimedStates;
import java.util.List;
import java.util.Optional;

/**
 * The access to the stored key groups of one operator. Thread-safe.
 *
 * @param operator an instance that never processes a record, and decodes groups onto the heap
 */
record StateReader(KeyedStateOperator<?> operator, Types types) {
    /** The state in which a table keeps the current row of a key. */
    private static final String ROW = "row";

    /** The only state of a fold or a stateful function. */
    private static final StateSpec<?> SINGLE_VALUE = StateSpec.value("value");

    /**
     * What to read from a key group.
     *
     * @param entry the key of the only entry of a map to return the value of
     */
    record Address(StateSpec<?> state, Object key, Optional<Object> entry) {
        /** Returns the structure of what is at this address. */
        StateSpec.Kind kind() {
            return entry.isPresent() ? StateSpec.Kind.VALUE : state.kind();
        }
    }

    String name() {
        return operator.name();
    }

    /**
     * Returns the address of what a query asks for.
     *
     * @throws dev.gyre.core.RpcError if the operator has no such state
     */
    Address address(Optional<String> state, Object key, Optional<Object> entry) {
        var spec = operator instanceof ProcessOperator process ? select(process.states(), state) : single(state);
        if (entry.isPresent() && spec.kind() != StateSpec.Kind.MAP) {
            throw Errors.malformed(
                    "the query names an entry, but that state of " + Errors.quoted(name()) + " is not a map");
        }
        return new Address(spec, key, entry);
    }

    private StateSpec<?> single(Optional<String> state) {
        if (state.isPresent()) {
            throw Errors.unknown(Errors.quoted(name()) + " has one value per key, and no state named "
                    + Errors.quoted(state.get()) + ": leave out the name of the state");
        }
        return SINGLE_VALUE;
    }

    private StateSpec<?> select(List<StateSpec<?>> states, Optional<String> state) {
        var names = states.stream().map(StateSpec::name).toList();
        int index = state.isEmpty() && names.size() == 1 ? 0 : names.indexOf(state.orElse(ROW));
        if (index < 0) {
            var problem =
                    state.map(name -> " has no state " + Errors.quoted(name)).orElse(" has several states");
            throw Errors.unknown(Errors.quoted(name()) + problem + ": name one of " + Errors.quoted(names));
        }
        return states.get(index);
    }

    /** Decodes a key group from its full section and the incremental ones after it. */
    GroupState decode(List<byte[]> sections) {
        var what = "a key group of " + Errors.quoted(name());
        synchronized (operator) {
            return operator.read(sections.stream()
                    .map(bytes -> new ValueReader(types, new BytesIn(bytes, what)))
                    .toList());
        }
    }

    /**
     * Returns a value, or a map or list that is not empty. The caller must hold the lock of {@code group}, and must copy
     * what it passes on.
     *
     * @param watermark the time by which state with a time to live has expired
     */
    Optional<Object> read(GroupState group, Address address, int hash, long watermark) {
        if (operator instanceof ProcessOperator process) {
            var state = address.state.name();
            return address.entry.isPresent()
                    ? process.inspectEntry(group, address.key, hash, state, address.entry.get(), watermark)
                    : process.inspect(group, address.key, hash, state, watermark);
        }
        return group instanceof StateTable table
                ? Optional.ofNullable(table.get(address.key, hash))
                : TimedStates.valueOf(group, address.key, hash);
    }
}
