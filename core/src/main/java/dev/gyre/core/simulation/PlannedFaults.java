package dev.gyre.core.simulation;

import dev.gyre.core.explain.Recorder;
import dev.gyre.core.nemesis.Faults;
import java.util.List;
import java.util.Optional;

/** Names the faults of a plan, and pairs them with their repairs, so that a report can show how long each one lasted. */
final class PlannedFaults {
    private static final String LINK = "link ";

    private PlannedFaults() {}

    /** Returns the name of the nemesis's fault that has the same effect, unless this is a repair. */
    static Optional<String> nameOf(Fault fault) {
        return Optional.ofNullable(
                switch (fault) {
                    case Fault.Partition partition -> Faults.PARTITION;
                    case Fault.OneWayCut cut -> "one-way";
                    case Fault.SlowLink slow -> slow.factor() == 1 ? null : "slow";
                    case Fault.ClogLink clog -> Faults.CLOG;
                    case Fault.Loss loss -> loss.probability() == 0 ? null : Faults.LOSS;
                    case Fault.Duplication twice -> twice.probability() == 0 ? null : Faults.DUPLICATE;
                    case Fault.Crash crash -> Faults.KILL;
                    case Fault.Pause pause -> Faults.PAUSE;
                    case Fault.Clock clock -> clock.jump().isZero() && clock.rate() == 1 ? null : "clock";
                    case Fault.SlowDisk slow -> slow.factor() == 1 ? null : "slow-disk";
                    case Fault.FullDisk full -> "full-disk";
                    case Fault.FailingDisk failing -> "failed-sync";
                    case Fault.FlippedBit flipped -> Faults.FLIPPED_BIT;
                    case Fault.PowerLoss power -> power.stall().isZero() ? "power" : Faults.LOST_WRITES;
                    case Fault.AtLeader atLeader -> "leader";
                    case Fault.Reordering reordering -> Faults.REORDER;
                    case Fault.NarrowLink narrow -> "narrow";
                    case Fault.WallClock clock -> Faults.WALL_CLOCK;
                    case Fault.RestartingClocks clocks -> "clock";
                    case Fault.HungDisk hung -> "hung-disk";
                    case Fault.FaultPoints points -> Faults.FAULT_POINTS;
                    case Fault.HealPartition repair -> null;
                    case Fault.HealOneWayCut repair -> null;
                    case Fault.UnclogLink repair -> null;
                    case Fault.HealLinks repair -> null;
                    case Fault.Restart repair -> null;
                    case Fault.Resume repair -> null;
                    case Fault.MendDisk repair -> null;
                });
    }

    /** Returns whether no other fault repairs this one. */
    private static boolean hasNoRepair(Fault fault) {
        return key(fault).isEmpty();
    }

    static void record(Fault fault, Recorder recorder) {
        if (hasNoRepair(fault)) {
            recorder.note(fault.toString());
        } else if (nameOf(fault).isPresent()) {
            recorder.faultBegan(key(fault), fault.toString());
        } else {
            recorder.faultsEnded(key(fault));
        }
    }

    /** Returns a key for what a fault affects. The key of a repair is a prefix of those of the faults that it ends. */
    private static String key(Fault fault) {
        return switch (fault) {
            case Fault.HealLinks heal -> LINK;
            case Fault.Partition partition -> LINK + "partition " + partition.groups();
            case Fault.HealPartition heal -> LINK + "partition ";
            case Fault.OneWayCut cut -> LINK + List.of("cut", cut.src(), cut.dest());
            case Fault.HealOneWayCut heal -> LINK + List.of("cut", heal.src(), heal.dest());
            case Fault.ClogLink clog -> LINK + List.of("clog", clog.src(), clog.dest());
            case Fault.UnclogLink heal -> LINK + List.of("clog", heal.src(), heal.dest());
            case Fault.SlowLink slow -> LINK + List.of("slow", slow.src(), slow.dest());
            case Fault.Crash crash -> crash.node() + " crash";
            case Fault.Restart restart -> restart.node() + " crash";
            case Fault.Pause pause -> pause.node() + " pause";
            case Fault.Resume resume -> resume.node() + " pause";
            case Fault.Clock clock -> clock.node() + " clock";
            case Fault.MendDisk mend -> mend.node() + " disk";
            case Fault.SlowDisk slow -> slow.node() + " disk slow";
            case Fault.FullDisk full -> full.node() + " disk full";
            case Fault.FailingDisk failing -> failing.node() + " disk failing";
            case Fault.Loss loss -> "Loss";
            case Fault.Duplication duplication -> "Duplication";
            default -> "";
        };
    }
}
