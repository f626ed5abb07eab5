package dev.gyre.maelstrom.cli;

import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.workloads.engine.RunPlan;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The flags that say how soon the nodes must start and recover, and which of them must recover. */
final class LimitFlags {
    @Option(
            names = "--init-limit",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "How long a node may take to answer init. Raise it for nodes that start slowly, or on a busy"
                    + " machine. Default: ${DEFAULT-VALUE}.")
    private double initLimit;

    @Option(
            names = "--recovery-limit",
            paramLabel = "SECONDS",
            defaultValue = "" + RecoveryCheck.DEFAULT_LIMIT_SECONDS,
            description = "At the end of a run, every node must serve a read and a write within this time. 0 turns the"
                    + " check off. Default: ${DEFAULT-VALUE}.")
    private double recoveryLimit;

    @Option(
            names = "--heal",
            paramLabel = "NODES",
            defaultValue = "all",
            description = "The nodes that are healed at the end of a run: all, or majority. With majority, the others"
                    + " stay faulty for ever, and must not report that they are ready unless they serve; simulate does"
                    + " this in the odd seeds. Default: ${DEFAULT-VALUE}.")
    private String heal = "";

    private enum Healed {
        ALL,
        MAJORITY
    }

    /** Returns the limits. Throws a {@link UsageError} if they are invalid. */
    RunPlan.Conditions conditions() {
        var init = Duration.ofNanos(FlagParsers.nanos("--init-limit", initLimit));
        var recovery = Duration.ofNanos(FlagParsers.nanos("--recovery-limit", recoveryLimit));
        boolean healsMajority = FlagParsers.constant("--heal", heal, Healed.values()) == Healed.MAJORITY;
        if (init.isZero()) {
            throw new UsageError("--init-limit must be more than 0 seconds, but was " + initLimit);
        }
        if (healsMajority && recovery.isZero()) {
            throw new UsageError(
                    "--heal majority tests recovery, which --recovery-limit 0 turns off; remove one of them");
        }
        return new RunPlan.Conditions(init, recovery, healsMajority, false, false);
    }
}
