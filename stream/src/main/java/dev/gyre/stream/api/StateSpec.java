package dev.gyre.stream.api;

import java.time.Duration;
import java.util.Optional;

/**
 * The name and kind of one piece of state that a {@link ProcessFunction} keeps for each key, like Flink's
 * {@code StateDescriptor}. Instances are immutable. Keep each in a constant, list it in
 * {@link KeyedProcess#states}, and pass it to {@link ProcessContext#state} to access the state of the current key.
 *
 * <p>Snapshots identify state by the operator's name and this name. A later version of a program may therefore reorder
 * its specifications, add some, and change the length of a time to live. It is refused if it changes the kind or the
 * types of a state, adds or removes a time to live, or omits a stored state without declaring it {@link #dropped}.
 *
 * @param <S> the interface through which the state is accessed
 */
public final class StateSpec<S> {
    /** The structure of a state. */
    public enum Kind {
        /** A single value. */
        VALUE,
        /** A sorted map. */
        MAP,
        /** A list. */
        LIST,
        /** A state that is no longer used, and is discarded when a snapshot is restored. */
        DROPPED
    }

    private final String name;
    private final Kind kind;
    private final Optional<Duration> timeToLive;

    private StateSpec(String name, Kind kind, Optional<Duration> timeToLive) {
        if (name.isEmpty() || !Character.isLetterOrDigit(name.charAt(0))) {
            throw new IllegalArgumentException(
                    "the name of a state must begin with a letter or a digit, but was \"" + name + "\"");
        }
        this.name = name;
        this.kind = kind;
        this.timeToLive = timeToLive;
    }

    /**
     * Returns the specification of at most one value per key.
     *
     * @param name begins with a letter or a digit, and is unique among the states of the function
     */
    public static <V> StateSpec<State<V>> value(String name) {
        return new StateSpec<>(name, Kind.VALUE, Optional.empty());
    }

    /**
     * Returns the specification of a sorted map per key.
     *
     * @param name begins with a letter or a digit, and is unique among the states of the function
     */
    public static <M, V> StateSpec<MapState<M, V>> map(String name) {
        return new StateSpec<>(name, Kind.MAP, Optional.empty());
    }

    /**
     * Returns the specification of a list per key.
     *
     * @param name begins with a letter or a digit, and is unique among the states of the function
     */
    public static <E> StateSpec<ListState<E>> list(String name) {
        return new StateSpec<>(name, Kind.LIST, Optional.empty());
    }

    /**
     * Returns a declaration that the stored state of this name is to be discarded. It can be removed once the job has
     * committed a snapshot.
     */
    public static StateSpec<Void> dropped(String name) {
        return new StateSpec<>(name, Kind.DROPPED, Optional.empty());
    }

    /**
     * Returns a specification of the same state whose contents expire in event time. A value, and each entry of a map
     * or element of a list on its own, expires {@code timeToLive} after the {@linkplain ProcessContext#time time} of the
     * call that last wrote it. Calls at or after that time do not see it, and it is removed soon after the watermark has
     * passed it. The end of the input expires nothing. The records must have timestamps.
     *
     * <p>A call for an earlier time sees the contents until the watermark has reached their expiry. Their memory is
     * freed by the time it has advanced by another half of the time to live.
     *
     * @throws IllegalArgumentException if {@code timeToLive} is not positive
     */
    public StateSpec<S> withTimeToLive(Duration timeToLive) {
        if (!timeToLive.isPositive()) {
            throw new IllegalArgumentException(
                    "state \"" + name + "\": the time to live must be positive, but was " + timeToLive);
        }
        return new StateSpec<>(name, kind, Optional.of(timeToLive));
    }

    /** Returns the name under which the state is stored. */
    public String name() {
        return name;
    }

    /** Returns the structure of the state. */
    public Kind kind() {
        return kind;
    }

    /** Returns the time to live, or empty if the state is kept until it is removed. */
    public Optional<Duration> timeToLive() {
        return timeToLive;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StateSpec<?> spec
                && name.equals(spec.name)
                && kind == spec.kind
                && timeToLive.equals(spec.timeToLive);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return "state \"" + name + "\"";
    }
}
