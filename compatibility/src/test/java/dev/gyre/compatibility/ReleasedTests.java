package dev.gyre.compatibility;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** The process in which {@link ReleasedProgramsTest} runs the tests of a release. */
final class ReleasedTests {
    /** Each release has more tests than this, so fewer mean that some were not found. */
    private static final int FEWEST_TESTS = 200;

    private ReleasedTests() {}

    /** Runs the tests in the folder of classes {@code args[0]}, and writes a report to the file {@code args[1]}. */
    public static void main(String[] args) throws IOException {
        var request = LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClasspathRoots(Set.of(Path.of(args[0]))))
                .filters(
                        ClassNameFilter.includeClassNamePatterns(".*Test"),
                        TagFilter.excludeTags("soak", "release-check"))
                .build();
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, listener);
        var summary = listener.getSummary();
        try (var report = new PrintWriter(Files.newBufferedWriter(Path.of(args[1])))) {
            summary.printTo(report);
            summary.printFailuresTo(report, 15);
        }
        System.exit(summary.getTotalFailureCount() == 0 && summary.getTestsSucceededCount() >= FEWEST_TESTS ? 0 : 1);
    }
}
