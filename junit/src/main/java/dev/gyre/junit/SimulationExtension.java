package dev.gyre.junit;

import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Gives tests a simulation with their seeds, and keeps a seed that fails. */
public final class SimulationExtension implements ParameterResolver, AfterTestExecutionCallback {
    /** Where failing seeds are kept. */
    static final String FOLDER = ".gyre/failing-seeds";

    private static final String RUNNING = "simulation.running(Msg.class, MyNode::new)";

    /** The payload of nodes that nobody has named. */
    private record Nothing() {}

    /** Made by JUnit. */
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
                    + " needs @SimulationTest with at least 1 seed to be given a simulation");
        }
        var seeds = new ArrayList<Long>();
        kept(context).ifPresent(seeds::add);
        LongStream.range(test.firstSeed(), test.firstSeed() + test.seeds())
                .filter(seed -> !seeds.contains(seed))
                .forEach(seeds::add);
        return Simulation.<Nothing, Void>of(Nothing.class, node -> {
                    throw new IllegalStateException("the simulation does not know what its nodes run; say it with "
                            + RUNNING + ", and continue with what that returns");
                })
                .seeds(List.copyOf(seeds));
    }

    private static OptionalLong kept(ExtensionContext context) {
        try {
            return seed(context).read();
        } catch (IOException e) {
            throw new ExtensionConfigurationException("cannot read the seed that failed last: " + e.getMessage(), e);
        }
    }

    private static FailedSeedFile seed(ExtensionContext context) {
        return FailedSeedFile.of(context.getRequiredTestClass().getName() + "."
                + context.getRequiredTestMethod().getName());
    }

    @Override
    public void afterTestExecution(ExtensionContext context) throws IOException {
        var failure = context.getExecutionException();
        if (failure.isEmpty()) {
            seed(context).delete();
        } else if (failure.get() instanceof SimulationFailure found) {
            seed(context).write(found.seed());
        }
    }
}
