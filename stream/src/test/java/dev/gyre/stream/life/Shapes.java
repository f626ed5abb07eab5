package dev.gyre.stream.life;

import dev.gyre.stream.life.Version.Setting;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The key and state classes of each {@link Version}. Values are stored under the simple name of their class, so records
 * of one name in different enclosing classes stand for the versions of one record.
 */
final class Shapes {
    private Shapes() {}

    /** The state of a counter. Its set only ever has one element, unless equal numbers fail to be recognized. */
    interface Counter {
        long readings();

        Set<? extends Number> seen();
    }

    private static final class Bare {
        record Key<T>(T sensor) {}

        record Count<T extends Number>(long readings, Set<T> seen) implements Counter {}
    }

    private static final class Extended {
        record Key<T>(T sensor, Optional<String> site) {}

        record Count<T extends Number>(long readings, Set<T> seen, Optional<String> note) implements Counter {}
    }

    private static final class ExtendedTwice {
        record Key<T>(T sensor, Optional<String> site, Optional<Long> floor) {}
    }

    private static final class Retyped {
        record Count<T extends Number>(String text, Set<T> seen) implements Counter {
            @Override
            public long readings() {
                return Long.parseLong(text);
            }
        }
    }

    static Object recordKey(Version version, long sensor) {
        var number = number(version, Setting.RECORD_KEY_BITS, sensor);
        return switch (version.get(Setting.KEY_OPTIONALS)) {
            case 0 -> new Bare.Key<>(number);
            case 1 -> new Extended.Key<>(number, Optional.empty());
            default -> new ExtendedTwice.Key<>(number, Optional.empty(), Optional.empty());
        };
    }

    /** Returns the number from which a key was made. */
    static long sensor(Object key) {
        var sensor = switch (key) {
            case Bare.Key<?> bare -> bare.sensor;
            case Extended.Key<?> extended -> extended.sensor;
            case ExtendedTwice.Key<?> twice -> twice.sensor;
            case List<?> list -> list.getLast();
            default -> throw new AssertionError("not a key: " + key);
        };
        return ((Number) sensor).longValue();
    }

    static Object listKey(Version version, long sensor) {
        return List.of("sensor", number(version, Setting.LIST_KEY_BITS, sensor));
    }

    static Counter emptyCounter(Version version) {
        return counter(version, 0, Set.of());
    }

    /** Returns the state that follows {@code counter} when a reading arrives. */
    static Counter count(Version version, Counter counter, Reading reading) {
        var elements = new HashSet<Number>(counter.seen());
        elements.add(number(version, Setting.ELEMENT_BITS, reading.sensor()));
        return counter(version, counter.readings() + 1, elements);
    }

    private static Counter counter(Version version, long readings, Set<Number> seen) {
        if (version.is(Setting.COUNT_AS_TEXT)) {
            return new Retyped.Count<>(Long.toString(readings), seen);
        }
        return version.is(Setting.STATE_OPTIONALS)
                ? new Extended.Count<>(readings, seen, Optional.of("noted"))
                : new Bare.Count<>(readings, seen);
    }

    private static Number number(Version version, Setting bits, long value) {
        if (version.get(bits) == Integer.SIZE) {
            return (int) value;
        }
        return value;
    }
}
