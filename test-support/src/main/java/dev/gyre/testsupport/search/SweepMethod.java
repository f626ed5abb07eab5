package dev.gyre.testsupport.search;

import static java.util.stream.Collectors.joining;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A test that is marked as a sweep.
 *
 * @param name the name for {@code -Dtest}, such as {@code RotTest#logSurvives}
 * @param id JUnit's unique id of the test
 */
record SweepMethod(TestModule module, String name, String id, int weight) {
    /** Returns whether a pattern, in which {@code *} stands for any text, names this test, its class or its module. */
    boolean matches(String pattern) {
        if (weight == 0) {
            return pattern.equals(name) || pattern.equals(className());
        }
        var regex = Arrays.stream(pattern.split("\\*", -1)).map(Pattern::quote).collect(joining(".*"));
        return Stream.of(name, className(), module.name()).anyMatch(text -> text.matches(regex));
    }

    String className() {
        return name.substring(0, name.indexOf('#'));
    }

    @Override
    public String toString() {
        return module.name() + " " + name;
    }
}
