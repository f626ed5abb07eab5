package dev.gyre.core.simulation;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One of the {@link Invariants}, with what it remembers of one run. Not thread-safe. */
sealed interface InvariantCheck<T> {
    /** Checks the state that a step of {@code node} has left in one of its {@linkplain SimulatedNode#parts parts}. */
    Optional<Breach> check(SimulatedNode<?, ?> node, String part, T service, long nowNanos);

    /** The values that break an invariant, and the nodes that are involved besides the one that took the step. */
    record Breach(String values, List<String> others) {}

    /** See {@link Invariants#always}. */
    record Always<T>(Predicate<? super T> condition) implements InvariantCheck<T> {
        @Override
        public Optional<Breach> check(SimulatedNode<?, ?> node, String part, T service, long nowNanos) {
            return condition.test(service)
                    ? Optional.empty()
                    : Optional.of(new Breach("it is false for " + InvariantText.ofService(service), List.of()));
        }
    }

    /** See {@link Invariants#together} and {@link Invariants#acrossRoles}. */
    final class Together<T> implements InvariantCheck<T> {
        private final Predicate<? super Map<String, T>> condition;
        private final boolean namesParts;
        private final Map<String, Source> sources = new TreeMap<>();
        private final Map<String, T> running = new TreeMap<>();

        private record Source(SimulatedNode<?, ?> node, String part) {
            /** Returns whether the node still has this object. A crash, a restore or the end of a group takes it away. */
            boolean has(@Nullable Object object) {
                var current = node.parts().get(part);
                return current != null
                        && object != null
                        && current.get()
                                .filter(own -> PayloadCopy.isIdentical(own, object))
                                .isPresent();
            }
        }

        Together(Predicate<? super Map<String, T>> condition, boolean namesParts) {
            this.condition = condition;
            this.namesParts = namesParts;
        }

        @Override
        public Optional<Breach> check(SimulatedNode<?, ?> node, String part, T service, long nowNanos) {
            var key = namesParts && !part.isEmpty() ? node.id() + " " + part : node.id();
            sources.put(key, new Source(node, part));
            running.put(key, service);
            for (var other : sources.entrySet()) {
                if (other.getValue().node.isBusy()) {
                    return Optional.empty();
                } else if (!other.getValue().has(running.get(other.getKey()))) {
                    running.remove(other.getKey());
                }
            }
            if (condition.test(Collections.unmodifiableMap(running))) {
                return Optional.empty();
            }
            var values = running.entrySet().stream()
                    .map(entry -> entry.getKey() + " " + InvariantText.ofService(entry.getValue()))
                    .collect(Collectors.joining(", "));
            var nodes = running.keySet().stream()
                    .map(name -> Objects.requireNonNull(sources.get(name)).node.id())
                    .toList();
            return Optional.of(new Breach("it is false for " + values, nodes));
        }
    }

    /** See {@link Invariants#neverDecreases} and {@link Invariants#neverDecreasesAcrossRestarts}. */
    final class Monotonic<T, V extends Comparable<? super V>> implements InvariantCheck<T> {
        private final Function<? super T, V> function;
        private final boolean isStored;
        private final Map<String, Reading<V>> latest = new LinkedHashMap<>();
        private final Map<String, Reading<V>> synced = new LinkedHashMap<>();

        /** A value, and the object that had it. A restart or a restore replaces that object. */
        private record Reading<V>(V value, Object owner, int incarnation, int wipes) {}

        Monotonic(Function<? super T, V> function, boolean isStored) {
            this.function = function;
            this.isStored = isStored;
        }

        @Override
        public Optional<Breach> check(SimulatedNode<?, ?> node, String part, T service, long nowNanos) {
            @SuppressWarnings("unchecked") // the copy of a comparable value has the same class
            var value = (V) PayloadCopy.of(Objects.requireNonNull(function.apply(service), "the value is null"));
            var reading = new Reading<>(value, service, node.incarnation(), node.wipes());
            var previous = latest.put(node.id(), reading);
            boolean hasRestarted = previous != null
                    && (previous.incarnation != reading.incarnation
                            || !PayloadCopy.isIdentical(previous.owner, service));
            var floor = hasRestarted ? synced.get(node.id()) : previous;
            if (floor != null && floor.wipes == reading.wipes && value.compareTo(floor.value) < 0) {
                var fall = "it fell from " + InvariantText.of(floor.value) + " to " + InvariantText.of(value);
                return Optional.of(new Breach(hasRestarted ? fall + " across a restart" : fall, List.of()));
            }
            if (isStored && node.hasSyncedEverything()) {
                synced.put(node.id(), reading);
            }
            return Optional.empty();
        }
    }

    /** See {@link Invariants#agreeOn}. */
    final class Agreement<T> implements InvariantCheck<T> {
        private final Function<? super T, ? extends Map<?, ?>> function;
        private final Decisions decisions = new Decisions("key");

        Agreement(Function<? super T, ? extends Map<?, ?>> function) {
            this.function = function;
        }

        @Override
        public Optional<Breach> check(SimulatedNode<?, ?> node, String part, T service, long nowNanos) {
            // The map's order may differ between JVMs, and must not decide which breach is reported.
            Breach least = null;
            for (var entry : function.apply(service).entrySet()) {
                var breach = decisions.report(node.id(), entry.getKey(), entry.getValue(), nowNanos);
                if (breach != null && (least == null || breach.values.compareTo(least.values) < 0)) {
                    least = breach;
                }
            }
            return Optional.ofNullable(least);
        }
    }

    /** See {@link Invariants#agreeOnPrefix}. */
    final class Prefix<T> implements InvariantCheck<T> {
        /** Bounds the cost of a step, and covers the whole log of a shrunk run. */
        private static final int REVISITED_ENTRIES = 64;

        private final Function<? super T, ? extends List<?>> function;
        private final Decisions decisions = new Decisions("index");
        private final Map<String, Progress> progress = new LinkedHashMap<>();

        private record Progress(int incarnation, int size, int nextRevisited) {}

        Prefix(Function<? super T, ? extends List<?>> function) {
            this.function = function;
        }

        @Override
        public Optional<Breach> check(SimulatedNode<?, ?> node, String part, T service, long nowNanos) {
            List<?> log = function.apply(service);
            var before = progress.get(node.id());
            if (before == null || before.incarnation != node.incarnation()) {
                before = new Progress(node.incarnation(), 0, 0);
            }
            int known = Math.min(before.size, log.size());
            int from = before.nextRevisited < known ? before.nextRevisited : 0;
            int to = Math.min(known, from + REVISITED_ENTRIES);
            progress.put(node.id(), new Progress(node.incarnation(), log.size(), to == known ? 0 : to));
            return compare(node.id(), log, from, to, nowNanos)
                    .or(() -> compare(node.id(), log, known, log.size(), nowNanos));
        }

        private Optional<Breach> compare(String node, List<?> log, int from, int to, long nowNanos) {
            for (int index = from; index < to; index++) {
                var breach = decisions.report(node, index, log.get(index), nowNanos);
                if (breach != null) {
                    return Optional.of(breach);
                }
            }
            return Optional.empty();
        }
    }

    /** The first value that any node has reported for each key. */
    final class Decisions {
        private final String keyNoun;
        private final Map<Object, Decision> byKey = new LinkedHashMap<>();

        private record Decision(String node, @Nullable Object value, long atNanos) {}

        Decisions(String keyNoun) {
            this.keyNoun = keyNoun;
        }

        @Nullable Breach report(String node, Object key, @Nullable Object value, long nowNanos) {
            var first = byKey.get(key);
            if (first == null) {
                var copy = value == null ? null : PayloadCopy.of(value);
                byKey.put(PayloadCopy.of(key), new Decision(node, copy, nowNanos));
                return null;
            }
            if (Objects.equals(value, first.value)
                    || (value != null && first.value != null && PayloadCopy.isSame(value, first.value))) {
                return null;
            }
            return new Breach(
                    "for " + keyNoun + " " + InvariantText.of(key) + ", " + node + " has " + InvariantText.of(value)
                            + ", but " + first.node + " had " + InvariantText.of(first.value) + " at "
                            + Wording.time(first.atNanos),
                    List.of(first.node));
        }
    }
}
