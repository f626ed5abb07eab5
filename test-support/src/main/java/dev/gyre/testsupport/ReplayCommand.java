package dev.gyre.testsupport;

import java.nio.file.Path;

/** The Maven command that repeats a test with one seed. */
public final class ReplayCommand {
    private ReplayCommand() {}

    /** Returns the command for a test of a module, whose folder is relative to the checkout. */
    public static String of(String module, String test, long seed) {
        return "mvn test -pl " + module + " -am -Dtest='" + test + "' -D" + SeedSelection.PROPERTY + "=" + seed;
    }

    /** Returns the name of a test as {@code -Dtest} expects it. */
    public static String testName(String className, String methodName) {
        return className.substring(className.lastIndexOf('.') + 1) + "#" + methodName;
    }

    static String ofRunningTest(long seed) {
        var module = Checkout.root().relativize(Path.of("").toAbsolutePath());
        var effort = Effort.isRaised() ? " -D" + Effort.PROPERTY + "=" + Effort.setting() : "";
        return of(module.toString(), RunningTest.name(), seed) + effort;
    }
}
