package dev.gyre.testsupport.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.testsupport.ReplayCommand;
import dev.gyre.testsupport.SeedLimit;
import dev.gyre.testsupport.SeedSelection;
import dev.gyre.testsupport.Sweep;
import dev.gyre.testsupport.search.Outcome.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Objects;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * The program of a {@link Worker}. It reads a command from each line of its standard input: {@link #LIST} and the
 * names of classes, or a seed and the id of a test. Its replies share the standard output with the tests, so each has a
 * {@link #MARK}, which is followed by a keyword and text. The keyword of an outcome is its kind.
 */
final class WorkerMain {
    static final String MARK = "@gyre-search ";
    static final String LIST = "list";

    /** A reply to {@link #LIST}, with the weight, name and id of a sweep. */
    static final String SWEEP = "sweep";

    /** The reply that a test has started. A parameterized test starts several times for one seed. */
    static final String STARTED = "started";

    /** The last reply to each command. */
    static final String DONE = "done";

    /** Tests may replace {@code System.out}. */
    private static final PrintStream OUT = System.out;

    private WorkerMain() {}

    public static void main(String[] arguments) throws IOException {
        var commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (var session = LauncherFactory.openSession()) {
            for (var command = commands.readLine(); command != null; command = commands.readLine()) {
                var words = command.split(" ", 2);
                if (words[0].equals(LIST)) {
                    list(session.getLauncher(), words[1].split(" ", -1));
                } else {
                    run(session.getLauncher(), words[1], Long.parseLong(words[0]));
                }
                reply(DONE, "");
            }
        }
        System.exit(0); // tests may have left threads behind
    }

    private static void list(Launcher launcher, String[] classes) {
        var plan = launcher.discover(LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClassesByName(classes))
                .filters(TagFilter.includeTags(Sweep.TAG))
                .build());
        for (var engine : plan.getRoots()) {
            for (var test : plan.getDescendants(engine)) {
                if (test.getSource().orElse(null) instanceof MethodSource source) {
                    var sweep = Objects.requireNonNull(source.getJavaMethod().getAnnotation(Sweep.class));
                    var name = ReplayCommand.testName(source.getClassName(), source.getMethodName());
                    reply(SWEEP, sweep.weight() + " " + name + " " + test.getUniqueId());
                }
            }
        }
    }

    private static void run(Launcher launcher, String id, long seed) {
        SeedSelection.draw(seed);
        launcher.execute(
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectUniqueId(id))
                        .configurationParameter("junit.jupiter.execution.parallel.enabled", "false")
                        .build(),
                new Reporter());
    }

    private static void reply(String keyword, String text) {
        OUT.println(MARK + keyword + " " + text);
    }

    private static final class Reporter implements TestExecutionListener {
        @Override
        public void executionStarted(TestIdentifier test) {
            if (test.isTest()) {
                reply(STARTED, "");
            }
        }

        @Override
        public void executionSkipped(TestIdentifier test, String reason) {
            reply(Kind.SKIPPED.name(), reason);
        }

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            var thrown = result.getThrowable().orElse(null);
            if (thrown == null) {
                if (test.isTest()) {
                    reply(Kind.PASSED.name(), "");
                }
            } else if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
                reply(Kind.SKIPPED.name(), String.valueOf(thrown.getMessage()));
            } else {
                thrown.printStackTrace(OUT);
                if (thrown instanceof SeedLimit.Exceeded) {
                    reply(Kind.HUNG.name(), "still running" + location(thrown));
                } else {
                    reply(Kind.FAILED.name(), rootCause(thrown).toString().replaceAll("\\s+", " "));
                }
            }
        }

        private static Throwable rootCause(Throwable thrown) {
            var cause = thrown.getCause();
            return cause == null ? thrown : rootCause(cause);
        }

        private static String location(Throwable thrown) {
            for (var frame : thrown.getStackTrace()) {
                if (frame.getClassName().startsWith("dev.gyre.")) {
                    return " at " + frame.toString().replaceFirst(".*/", "");
                }
            }
            return "";
        }
    }
}
