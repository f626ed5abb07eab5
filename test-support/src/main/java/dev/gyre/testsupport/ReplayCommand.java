package dev.gyre.testsupport;

import java.nio.file.Path;

/** The Maven command that repeats the running test with one seed. */
final class ReplayCommand {
    private ReplayCommand() {}

    static String of(long seed) {
        var module = Checkout.root().relativize(Path.of("").toAbsolutePath());
        var effort = Effort.setting().equals("1") ? "" : " -D" + Effort.PROPERTY + "=" + Effort.setting();
        return "mvn test -pl " + module + " -am -Dtest='" + runningTest() + "' -D" + Seeds.PROPERTY + "=" + seed
                + effort;
    }

    /** Returns the outermost method of a test class on the stack, which is the one that JUnit has called. */
    static String runningTest() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> frame.getClassName().matches("dev\\.gyre\\..*Test(\\$\\w+)?"))
                        .reduce((inner, outer) -> outer))
                .map(frame -> frame.getClassName().replaceFirst(".*\\.", "") + "#" + frame.getMethodName())
                .orElse("TEST");
    }
}
