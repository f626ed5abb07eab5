package dev.gyre.stream.life;

import static dev.gyre.stream.life.ReadingsJob.BY_LIST;
import static dev.gyre.stream.life.ReadingsJob.BY_RECORD;
import static dev.gyre.stream.life.ReadingsJob.DIVERTED;
import static dev.gyre.stream.life.ReadingsJob.LATE;
import static dev.gyre.stream.life.ReadingsJob.READ;
import static dev.gyre.stream.life.ReadingsJob.RESULTS;
import static dev.gyre.stream.life.ReadingsJob.WINDOW;

import dev.gyre.stream.life.Version.Extra;
import dev.gyre.stream.life.Version.Setting;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The check of a {@link ReadingsJob}'s output against a plain computation over the readings. It uses no class of the
 * engine.
 *
 * <p>The engine has two freedoms, which the check reads from the output and verifies. One is where in each partition a
 * version takes over. The other is whether a straggler is late, since that depends on when watermarks travel. A
 * straggler may be late only if earlier readings can have closed one of its windows, and must be accounted for exactly once
 * either way.
 */
final class ReadingsOracle {
    private final List<Reading> readings;
    /** The versions that were accepted, in order. */
    private final List<Version> versions;

    private final Account account;
    /** The version that has read each reading. */
    private final List<Version> readers = new ArrayList<>();

    private final List<String> wrong = new ArrayList<>();

    private ReadingsOracle(List<Reading> readings, List<Version> versions, Account account) {
        this.readings = readings;
        this.versions = versions;
        this.account = account;
    }

    /** Returns what is wrong with the committed output of a job that has completed. */
    static List<String> differences(List<Reading> readings, List<Version> accepted, Account account) {
        var oracle = new ReadingsOracle(readings, accepted, account);
        oracle.checkCounter(BY_RECORD);
        oracle.checkCounter(BY_LIST);
        if (oracle.findReaders()) {
            oracle.checkWindows();
            oracle.checkExtras();
        }
        return oracle.wrong;
    }

    /** Returns whether the output of a reading has been committed. */
    static boolean isCommitted(Reading reading, Account account) {
        var prefix = READ + ": " + reading.number() + " ";
        return account.lines(RESULTS).stream().anyMatch(line -> line.startsWith(prefix));
    }

    private List<String> values(String topic) {
        var prefix = topic + ": ";
        return account.lines(RESULTS).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    private static List<Integer> numbers(String text) {
        return Arrays.stream(text.split(" ")).map(Integer::valueOf).toList();
    }

    private void compare(String topic, List<String> expected, List<String> actual, boolean mayBeIncomplete) {
        var missing = new ArrayList<>(expected);
        for (var line : actual) {
            if (!missing.remove(line)) {
                wrong.add(topic + " has too much: " + line);
            }
        }
        if (!mayBeIncomplete) {
            missing.forEach(line -> wrong.add(topic + " lacks: " + line));
        }
    }

    private void checkCounter(String name) {
        var expected = runningCounts(
                readings, (sensor, count) -> name + ": sensor " + sensor + " has " + count + " readings, 1 distinct");
        compare("sink \"" + name + "\"", expected, account.lines(name), false);
    }

    private static List<String> runningCounts(List<Reading> readings, BiFunction<Long, Long, String> line) {
        var counts = new TreeMap<Long, Long>();
        var lines = new ArrayList<String>();
        readings.forEach(one -> lines.add(line.apply(one.sensor(), counts.merge(one.sensor(), 1L, Long::sum))));
        return lines;
    }

    /** Returns whether each reading was read once, by an accepted version no older than that of its predecessor. */
    private boolean findReaders() {
        var read = values(READ).stream().map(ReadingsOracle::numbers).toList();
        for (var reading : readings) {
            var by = read.stream()
                    .filter(pair -> pair.getFirst() == reading.number())
                    .map(List::getLast)
                    .toList();
            int before = reading.number() - Readings.PARTITIONS;
            var reader = versions.stream()
                    .filter(version -> by.equals(List.of(version.number())))
                    .filter(version -> before < 0 || readers.get(before).number() <= version.number())
                    .findFirst();
            if (reader.isEmpty()) {
                wrong.add(reading + " was read by the versions " + by + "; accepted were "
                        + versions.stream().map(Version::number).toList());
                return false;
            }
            readers.add(reader.get());
        }
        return true;
    }

    /** Checks that each reading is diverted, or late for a window that may have been closed, or in all of its windows. */
    private void checkWindows() {
        var unexplained = lastResults();
        var diverted = values(DIVERTED);
        var late = values(LATE);
        // The last definition applies to all readings, because a change of it must not be accepted while it matters.
        long size = versions.getLast().get(Setting.WINDOW_SIZE);
        long slide = size / versions.getLast().get(Setting.WINDOW_OVERLAP);
        for (var reading : readings) {
            var number = Integer.valueOf(reading.number());
            int timesDiverted = Collections.frequency(diverted, number.toString());
            int timesLate = Collections.frequency(late, number.toString());
            boolean isCounted = false;
            var starts = starts(reading.time(), size, slide);
            if (timesLate > 0 && starts.stream().noneMatch(start -> mayBeClosed(start + size, reading))) {
                wrong.add(reading + " is late although all its windows are open");
            }
            for (long start : starts) {
                var window = ReadingsJob.bounds(reading.sensor(), start, start + size);
                if (unexplained.getOrDefault(window, new ArrayList<>()).remove(/* element */ number)) {
                    isCounted = true;
                } else if (timesDiverted + timesLate == 0) {
                    wrong.add("the window of " + window + " lacks " + reading);
                }
            }
            if (timesDiverted + timesLate + (isCounted ? 1 : 0) != 1) {
                wrong.add("%s is in %s window, %d times late and %d times diverted"
                        .formatted(reading, isCounted ? "a" : "no", timesLate, timesDiverted));
            }
            checkDiversion(reading, timesDiverted > 0, timesLate > 0);
        }
        unexplained.values().removeIf(List::isEmpty);
        unexplained.forEach((window, numbers) -> wrong.add("the window of " + window + " has too much: " + numbers));
    }

    /** Returns the last result of each window, after checking that every correction adds to the result before it. */
    private Map<String, List<Integer>> lastResults() {
        var results = new TreeMap<String, List<List<Integer>>>();
        for (var value : values(WINDOW)) {
            var parts = value.split(" has ", 2);
            results.computeIfAbsent(parts[0], window -> new ArrayList<>()).add(numbers(parts[1]));
        }
        var last = new TreeMap<String, List<Integer>>();
        results.forEach((window, all) -> {
            all.sort(Comparator.comparingInt(List::size)); // workers commit in any order
            for (int i = 1; i < all.size(); i++) {
                if (all.get(i).size() == all.get(i - 1).size() || !all.get(i).containsAll(all.get(i - 1))) {
                    wrong.add("the window of " + window + " has results that contradict each other: " + all);
                }
            }
            last.put(window, new ArrayList<>(all.getLast()));
        });
        return last;
    }

    private static List<Long> starts(long time, long size, long slide) {
        var starts = new ArrayList<Long>();
        for (long start = time / slide * slide; start + size > time; start -= slide) {
            starts.add(start);
        }
        return starts;
    }

    /** Returns whether a window may have been closed before a reading. It stays closed if the lateness is raised. */
    private boolean mayBeClosed(long end, Reading reading) {
        int lateness = versions.stream()
                .filter(version ->
                        version.number() <= readers.get(reading.number()).number())
                .mapToInt(version -> version.get(Setting.LATENESS))
                .min()
                .orElseThrow();
        return end + lateness <= highestBefore(reading, earlier -> true);
    }

    private void checkDiversion(Reading reading, boolean isDiverted, boolean isLateForWindow) {
        var reader = readers.get(reading.number());
        boolean may = reader.is(Setting.DIVERTS) && reading.time() < highestBefore(reading, earlier -> true);
        // Only a strict job judges by other means than the watermark, and so may leave late records to the window.
        boolean must = !reader.isStrict()
                ? reader.is(Setting.DIVERTS) && isLateForWindow
                : reading.time() + reader.get(Setting.OUT_OF_ORDERNESS)
                        < highestBefore(reading, earlier -> earlier.partition() == reading.partition());
        if (isDiverted ? !may : must) {
            wrong.add(reading + (isDiverted ? " is diverted but not late" : " is late but not diverted"));
        }
    }

    private long highestBefore(Reading reading, Predicate<Reading> among) {
        return readings.subList(0, reading.number()).stream()
                .filter(among)
                .mapToLong(Reading::time)
                .max()
                .orElse(Long.MIN_VALUE);
    }

    /** Checks each optional operator over what was read while it existed. Only one that was dropped may lose output. */
    private void checkExtras() {
        var extras = new TreeMap<String, Extra>();
        versions.forEach(version -> version.extras().forEach(extra -> extras.put(extra.name(), extra)));
        extras.forEach((name, extra) -> {
            var input = readings.stream()
                    .filter(reading -> !reading.isStraggler())
                    .filter(reading -> readers.get(reading.number()).extras().stream()
                            .anyMatch(one -> one.name().equals(name)))
                    .toList();
            boolean isDropped = versions.getLast().dropped().contains(name);
            compare(name, expected(extra, input), values(name), isDropped);
        });
    }

    private static List<String> expected(Extra extra, List<Reading> input) {
        return switch (extra.kind()) {
            case TALLY -> runningCounts(input, (sensor, count) -> "sensor " + sensor + " has " + count);
            case SESSIONS -> sessions(input, extra.span());
            case TUMBLING -> counts(input, extra.span(), extra.span());
            case SLIDING -> counts(input, extra.span(), Extra.SLIDE);
            case TIMERS ->
                input.stream().map(one -> String.valueOf(one.number())).toList();
            case JOIN -> pairs(input, extra.span());
        };
    }

    private static List<String> sessions(List<Reading> input, long gap) {
        var sessions = new ArrayList<List<Reading>>();
        var open = new TreeMap<Long, List<Reading>>();
        for (var reading : input) {
            var session = open.get(reading.sensor());
            if (session == null || reading.time() > session.getLast().time() + gap) {
                session = new ArrayList<>();
                sessions.add(session);
                open.put(reading.sensor(), session);
            }
            session.add(reading);
        }
        return sessions.stream()
                .map(all -> ReadingsJob.bounds(
                                all.getFirst().sensor(),
                                all.getFirst().time(),
                                all.getLast().time() + gap)
                        + " has " + all.size())
                .toList();
    }

    private static List<String> counts(List<Reading> input, long size, long slide) {
        var counts = new TreeMap<String, Long>();
        for (var reading : input) {
            for (long start : starts(reading.time(), size, slide)) {
                counts.merge(ReadingsJob.bounds(reading.sensor(), start, start + size), 1L, Long::sum);
            }
        }
        return counts.entrySet().stream()
                .map(entry -> entry.getKey() + " has " + entry.getValue())
                .toList();
    }

    private static List<String> pairs(List<Reading> input, long bound) {
        var pairs = new ArrayList<String>();
        for (var left : input) {
            for (var right : input) {
                boolean areSides = left.partition() == 0 && right.partition() == 1;
                if (areSides && left.sensor() == right.sensor() && Math.abs(left.time() - right.time()) <= bound) {
                    pairs.add(left.number() + " and " + right.number());
                }
            }
        }
        return pairs;
    }
}
