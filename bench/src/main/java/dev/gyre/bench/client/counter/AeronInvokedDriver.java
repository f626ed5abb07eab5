package dev.gyre.bench.client.counter;

import io.aeron.Aeron;
import io.aeron.RethrowingErrorHandler;
import io.aeron.archive.Archive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * An idle strategy with which the consensus module's thread also runs a media driver that has no thread of its own.
 *
 * <p>The consensus module calls its idle strategy after each duty cycle, and also while it blocks within one, for
 * example until the service has started. Such a wait may depend on the driver, so a loop that only alternated between
 * the two agents would deadlock. For the same reason, the module's Aeron and archive clients invoke the driver too.
 * The archive keeps its own thread, because it blocks while it syncs.
 */
final class AeronInvokedDriver implements IdleStrategy {
    private final AgentInvoker driver;
    private final IdleStrategy idle;

    private AeronInvokedDriver(AgentInvoker driver, IdleStrategy idle) {
        this.driver = driver;
        this.idle = idle;
    }

    /** Launches the components of a {@code ClusteredMediaDriver} on two threads instead of three. */
    static void launch(
            MediaDriver.Context driverContext,
            Archive.Context archive,
            ConsensusModule.Context consensus,
            AeronCounter.Idle idle) {
        var driver = MediaDriver.launch(driverContext.threadingMode(ThreadingMode.INVOKER))
                .sharedAgentInvoker();

        // The archive needs the driver in order to start, so this thread runs it until the consensus module takes over.
        var archiveStart = CompletableFuture.runAsync(() -> Archive.launch(archive));
        var waiting = new AeronInvokedDriver(driver, idle.strategy());
        while (!archiveStart.isDone()) {
            waiting.idle();
        }
        archiveStart.join();

        // Apart from the driver's invoker, these are the settings of the client that the module creates by default.
        var aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(driverContext.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)
                .awaitingIdleStrategy(YieldingIdleStrategy.INSTANCE)
                .clientLock(NoOpLock.INSTANCE)
                .driverAgentInvoker(driver));
        consensus.archiveContext().agentInvoker(driver);
        ConsensusModule.launch(consensus
                .aeron(aeron)
                .errorCounter(aeron.addCounter(
                        ConsensusModule.Configuration.CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID, "Cluster errors"))
                .idleStrategySupplier(() -> new AeronInvokedDriver(driver, idle.strategy())));
    }

    @Override
    public void idle(int workCount) {
        idle.idle(workCount + driver.invoke());
    }

    @Override
    public void idle() {
        idle(0);
    }

    @Override
    public void reset() {
        idle.reset();
    }
}
