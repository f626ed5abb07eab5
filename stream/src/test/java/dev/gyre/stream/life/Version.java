package dev.gyre.stream.life;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;

/**
 * One version of a program, as plain data. {@link ReadingsJob} builds the dataflow from it, and {@link ReadingsOracle}
 * the expected output.
 *
 * @param number identifies the version within a life; later versions have higher numbers
 * @param settings the value of each setting
 * @param extras the optional operators, the oldest first
 * @param lastSerial the serial number of the optional operator that was added last
 * @param dropped the names of former operators whose state the program discards
 */
record Version(int number, Map<Setting, Integer> settings, List<Extra> extras, int lastSerial, List<String> dropped) {
    /** The only version of a life in which the program does not change. It stands for {@link LifeJob}. */
    static final Version FIXED = new Version(-1, Map.of(), List.of(), 0, List.of());

    /** A property of the program, with the values that it can have. */
    enum Setting {
        KEY_GROUPS(4, 8, 16),
        /** The number of optional components in the record that serves as a key. */
        KEY_OPTIONALS(0, 1, 2),
        /** The width of the number in that record. */
        RECORD_KEY_BITS(Integer.SIZE, Long.SIZE),
        /** The width of the number in the list that serves as a key. */
        LIST_KEY_BITS(Integer.SIZE, Long.SIZE),
        /** The number of optional components in the record that serves as state. */
        STATE_OPTIONALS(0, 1),
        /** Whether that record has its count as a string. */
        COUNT_AS_TEXT(0, 1),
        /** The width of the numbers in that record's set. */
        ELEMENT_BITS(Integer.SIZE, Long.SIZE),
        WINDOW_SIZE(10, 20),
        /** The number of windows that contain a timestamp; 1 for tumbling windows. */
        WINDOW_OVERLAP(1, 2),
        LATENESS(0, 15, 200),
        OUT_OF_ORDERNESS(0, 5),
        /** Whether late records are diverted where timestamps are assigned. */
        DIVERTS(0, 1),
        /** Whether they are then judged strictly. */
        STRICT(0, 1),
        /** Whether the two counters are defined in the opposite order. */
        SWAPPED(0, 1),
        /** Whether there is a filter that passes everything. */
        FILTERED(0, 1);

        @SuppressWarnings("ImmutableEnumChecker") // from List.of
        private final List<Integer> range;

        Setting(Integer... range) {
            this.range = List.of(range);
        }
    }

    /** The kinds of optional operators. Each stores its state in another way. */
    enum Kind {
        TALLY,
        SESSIONS,
        TUMBLING,
        SLIDING,
        TIMERS,
        JOIN
    }

    /**
     * An optional operator.
     *
     * @param serial makes the name unique within a life, and selects the kind
     * @param span the gap, size or bound in nanoseconds, if the kind has one. It is odd and timestamps are even, so no
     *     two records are exactly this far apart
     */
    record Extra(int serial, int span) {
        private static final int FIRST_SPAN = 9;

        /** The slide of sliding windows, which divides every span. */
        static final int SLIDE = 3;

        Kind kind() {
            return List.of(Kind.values()).get(serial % Kind.values().length);
        }

        String name() {
            return kind() + " " + serial;
        }

        private Extra widened() {
            return kind() == Kind.TALLY || kind() == Kind.TIMERS ? this : new Extra(serial, span + 2 * SLIDE);
        }
    }

    static Version draw(Random random) {
        var settings = new TreeMap<Setting, Integer>();
        for (var setting : Setting.values()) {
            settings.put(setting, setting.range.get(random.nextInt(setting.range.size())));
        }
        settings.put(Setting.KEY_OPTIONALS, random.nextInt(2)); // leaves room for another
        var extra = new Extra(random.nextInt(Kind.values().length), Extra.FIRST_SPAN);
        return new Version(0, settings, List.of(extra), extra.serial, List.of());
    }

    int get(Setting setting) {
        return Objects.requireNonNull(settings.get(setting));
    }

    boolean is(Setting setting) {
        return get(setting) == 1;
    }

    boolean isStrict() {
        return is(Setting.DIVERTS) && is(Setting.STRICT);
    }

    Version numbered(int next) {
        return new Version(next, settings, extras, lastSerial, dropped);
    }

    /** Returns a copy with the next value of a setting, where the first follows the last. */
    Version rotate(Setting setting) {
        return with(setting, (setting.range.indexOf(get(setting)) + 1) % setting.range.size());
    }

    /** Returns a copy with the next higher value of a setting, if there is one. */
    Version raise(Setting setting) {
        return with(setting, Math.min(setting.range.indexOf(get(setting)) + 1, setting.range.size() - 1));
    }

    /** Returns a copy with the next lower value of a setting, if there is one. */
    Version lower(Setting setting) {
        return with(setting, Math.max(setting.range.indexOf(get(setting)) - 1, 0));
    }

    private Version with(Setting setting, int index) {
        var changed = new TreeMap<>(settings);
        changed.put(setting, setting.range.get(index));
        return new Version(number, changed, extras, lastSerial, dropped);
    }

    /** Returns a copy with one more operator, under a name that no earlier version has used. */
    Version addExtra() {
        var more = new ArrayList<>(extras);
        more.add(new Extra(lastSerial + 1, Extra.FIRST_SPAN));
        return new Version(number, settings, more, lastSerial + 1, dropped);
    }

    /** Returns a copy without the oldest optional operator, if there is one. */
    Version removeExtra(boolean dropsState) {
        if (extras.isEmpty()) {
            return this;
        }
        var names = new ArrayList<>(dropped);
        if (dropsState) {
            names.add(extras.getFirst().name());
        }
        return new Version(number, settings, extras.subList(1, extras.size()), lastSerial, names);
    }

    /** Returns a copy in which all optional operators that have a span have a longer one. */
    Version widenExtras() {
        return new Version(number, settings, extras.stream().map(Extra::widened).toList(), lastSerial, dropped);
    }
}
