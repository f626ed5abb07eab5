package dev.gyre.stream.model;

import dev.gyre.stream.api.Windows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * The records of one key in one window.
 *
 * @param last the last instant of the window
 */
record Pane(long key, long start, long last, List<Item> records) {
    /** Returns tumbling, sliding or session windows. No two records are exactly one gap apart. */
    static Windows draw(Random random) {
        var size = Duration.ofSeconds(2L * (1 + random.nextInt(5)));
        return switch (random.nextInt(3)) {
            case 0 -> Windows.tumbling(size);
            case 1 -> Windows.sliding(size, size.dividedBy(2));
            default -> Windows.session(size.dividedBy(2).plusMillis(500));
        };
    }

    static List<Pane> of(Windows windows, List<Item> items) {
        var panes = new ArrayList<Pane>();
        for (var own : Item.byKey(items)) {
            long key = own.getFirst().key();
            switch (windows) {
                case Windows.Aligned aligned -> {
                    var byStart = new TreeMap<Long, List<Item>>();
                    for (var item : own) {
                        long start = item.time() - item.time() % aligned.slide();
                        for (; start + aligned.size() > item.time(); start -= aligned.slide()) {
                            byStart.computeIfAbsent(start, first -> new ArrayList<>())
                                    .add(item);
                        }
                    }
                    byStart.forEach(
                            (start, records) -> panes.add(new Pane(key, start, start + aligned.size() - 1, records)));
                }
                case Windows.Session(long gap) ->
                    Lifetime.split(own, Item::time, Optional.of(new Lifetime(gap - 1, false)))
                            .forEach(records -> panes.add(new Pane(
                                    key,
                                    records.getFirst().time(),
                                    records.getLast().time() + gap - 1,
                                    records)));
            }
        }
        return panes;
    }

    /** Returns the sum of the records up to {@code time}. */
    long sumThrough(long time) {
        return Item.sum(records.stream().filter(item -> item.time() <= time).toList());
    }
}
