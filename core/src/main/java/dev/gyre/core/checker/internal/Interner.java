package dev.gyre.core.checker.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Numbers values from 0, equal values alike, so that a search compares and keeps numbers. */
public final class Interner<T> {
    /** Only looked up; its order is never seen. */
    private final Map<T, Integer> numbers = new HashMap<>();

    private final List<T> values = new ArrayList<>();

    /** The number of a value, met now or before. */
    public int number(T value) {
        Integer known = numbers.putIfAbsent(value, values.size());
        if (known != null) {
            return known;
        }
        values.add(value);
        return values.size() - 1;
    }

    /** The number of a value that was met before; -1 for any other. */
    public int find(T value) {
        return numbers.getOrDefault(value, -1);
    }

    /** The value of a number. */
    public T value(int number) {
        return values.get(number);
    }

    /** How many values there are. */
    public int size() {
        return values.size();
    }
}
