package dev.gyre.junit;

import dev.gyre.core.Internal;
import dev.gyre.core.explain.Reporting;
import dev.gyre.core.harness.SecondJvm;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import dev.gyre.junit.repeat.TestRepetition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The JUnit extension behind {@link SimulationTest}. It supplies the {@link Simulation} parameter with the test's
 * seeds, saves a failing seed so that it runs first the next time, and fails a test that has run no seed.
 * The annotation registers it, so tests need not refer to this class.
 *
 * @hidden
 */
@Internal
public final class SimulationExtension implements ParameterResolver, AfterTestExecutionCallback {
    /** The folder for failing seeds, relative to the working directory. */
    static final String FOLDER = ".gyre/failing-seeds";

    /** The configuration parameter or system property that selects a seed to replay. */
    static final String SEED = "gyre.seed";

    /** The configuration parameter or system property that makes each sweep go on for some seconds. */
    static final String BUDGET = "gyre.budgetSeconds";

    /** The configuration parameter or system property that turns the repetition in a second JVM off. */
    static final String SECOND_JVM = "gyre.secondJvm";

    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(SimulationExtension.class);

    /** The key that is in the store of a test once it has run a seed. */
    private static final String HAS_RUN = "has run";

    /** The key of the transcript that is compared with a second JVM. It stays empty unless the test runs a sweep. */
    private static final String TRANSCRIPT = "transcript";

    private static final String RUNNING = "simulation.running(Msg.class, MyNode::new)";

    /** The placeholder payload of a simulation whose service has not been selected yet. */
    private record Nothing() {}

    /** The events of the first seeds of a test. */
    private record Transcript(List<String> lines) {}

    /** Creates the extension. JUnit calls this constructor. */
    public SimulationExtension() {}

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Simulation.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        var test = context.getRequiredTestMethod().getAnnotation(SimulationTest.class);
        if (test == null || test.seeds() < 1) {
            throw new ExtensionConfigurationException(context.getRequiredTestMethod()
                    + " has a Simulation parameter, so it must be annotated @SimulationTest with at least 1 seed");
        }
        var seeds = new LinkedHashSet<Long>();
        savedSeed(context).ifPresent(seeds::add);
        LongStream.range(test.firstSeed(), test.firstSeed() + test.seeds()).forEach(seeds::add);
        var store = context.getStore(NAMESPACE);
        var simulation = Simulation.<Nothing, Void>of(Nothing.class, node -> {
                    throw new IllegalStateException("the simulation has no service to run; call " + RUNNING
                            + " and use the simulation that it returns");
                })
                .seeds(List.copyOf(seeds))
                .beforeEachRun(seed -> store.put(HAS_RUN, true))
                .printSummariesTo(System.out::println)
                .pages(pages(context))
                .replayCommand(seed -> replayCommand(context, seed));
        replayedSeed(context).ifPresent(simulation::replaying);
        budget(context).ifPresent(simulation::budget);
        if (context.getConfigurationParameter(SECOND_JVM, Boolean::valueOf).orElse(true)) {
            var transcript = new Transcript(new ArrayList<>());
            store.put(TRANSCRIPT, transcript);
            simulation.transcribeFirstSeeds(
                    transcript.lines::addAll, transcriptFile(context).isPresent());
        }
        return simulation;
    }

    /** Returns the file for the transcript if this is the second JVM. */
    private static Optional<Path> transcriptFile(ExtensionContext context) {
        return context.getConfigurationParameter(TestRepetition.TRANSCRIPT, Path::of);
    }

    private static String replayCommand(ExtensionContext context, long seed) {
        var type = context.getRequiredTestClass().getName();
        return "mvn test -Dtest='" + type.substring(type.lastIndexOf('.') + 1) + "#"
                + context.getRequiredTestMethod().getName() + "' -D" + SEED + "=" + seed;
    }

    private static Optional<Long> replayedSeed(ExtensionContext context) {
        return context.getConfigurationParameter(SEED).map(text -> {
            try {
                return Long.valueOf(text.strip());
            } catch (NumberFormatException e) {
                throw new ExtensionConfigurationException(
                        SEED + " must be the number of the seed to replay, but was \"" + text + "\"", e);
            }
        });
    }

    private static Optional<Duration> budget(ExtensionContext context) {
        return context.getConfigurationParameter(BUDGET).map(String::strip).map(text -> {
            if (!text.matches("[0-9]{1,9}")) {
                throw new ExtensionConfigurationException(
                        BUDGET + " must be a whole number of seconds, but was \"" + text + "\"");
            }
            return Duration.ofSeconds(Long.parseLong(text));
        });
    }

    private static OptionalLong savedSeed(ExtensionContext context) {
        try {
            return seed(context).read();
        } catch (IOException e) {
            throw new ExtensionConfigurationException("cannot read the saved failing seed: " + e.getMessage(), e);
        }
    }

    /** Returns the test's own folder for pages, by default within the output of Maven or Gradle. */
    private static Path pages(ExtensionContext context) {
        var root = context.getConfigurationParameter(Reporting.PAGES, Path::of)
                .orElseGet(() -> Stream.of("target", "build")
                        .map(Path::of)
                        .filter(Files::isDirectory)
                        .findFirst()
                        .orElse(Path.of(".gyre"))
                        .resolve("failures"));
        return root.resolve(seed(context).file().getFileName());
    }

    private static FailedSeedFile seed(ExtensionContext context) {
        return FailedSeedFile.of(context.getRequiredTestClass().getName() + "."
                + context.getRequiredTestMethod().getName());
    }

    @Override
    public void afterTestExecution(ExtensionContext context) throws IOException {
        var failure = context.getExecutionException();
        var transcript = context.getStore(NAMESPACE).get(TRANSCRIPT, Transcript.class);
        if (transcript != null && transcriptFile(context).isPresent()) {
            Files.write(transcriptFile(context).get(), transcript.lines);
        } else if (failure.isPresent()) {
            if (failure.get() instanceof SimulationFailure found) {
                seed(context).write(found.seed());
            }
        } else if (context.getStore(NAMESPACE).get(HAS_RUN) == null) {
            throw new AssertionError(context.getRequiredTestMethod().getName()
                    + " ran no seed, so it has tested nothing. A @SimulationTest must take a Simulation<?, ?> parameter"
                    + " and call " + RUNNING + ".test(scenario)");
        } else {
            if (transcript != null && !transcript.lines.isEmpty()) {
                requireSameInSecondJvm(context, transcript);
            }
            if (replayedSeed(context).isEmpty()) { // one passing seed says nothing about the saved one
                seed(context).delete();
            }
        }
    }

    private static void requireSameInSecondJvm(ExtensionContext context, Transcript transcript) throws IOException {
        TestRepetition.difference(context.getUniqueId(), transcript.lines).ifPresent(difference -> {
            throw new AssertionError("the simulation is not deterministic, so a failing seed would not replay: "
                    + difference + ".\n" + SecondJvm.CAUSES + " -D" + SECOND_JVM + "=false turns this check off.");
        });
    }
}
