package dev.gyre.testsupport.search;

/**
 * The result of one seed.
 *
 * @param reason one line that explains any kind but {@link Kind#PASSED}
 */
record Outcome(Kind kind, String reason) {
    enum Kind {
        PASSED,
        /** The test did not run, for example because it needs a program that is not installed. */
        SKIPPED,
        FAILED,
        HUNG,
        /** The JVM exited during the test. */
        CRASHED
    }

    boolean isFailure() {
        return kind != Kind.PASSED && kind != Kind.SKIPPED;
    }
}
