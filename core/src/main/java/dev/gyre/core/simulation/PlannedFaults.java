package dev.gyre.core.simulation;

import dev.gyre.core.explain.Recorder;
import java.util.List;

/** Pairs the faults of a plan with their repairs, so that a report can show how long each one lasted. */
final class PlannedFaults {
    private static final String LINK = "link ";

    private PlannedFaults() {}

    static void record(Fault fault, Recorder recorder) {
        if (fault instanceof Fault.FlippedBit) {
            recorder.note(fault.toString());
        } else if (FaultKind.of(fault).isPresent()) {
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
            default -> fault.getClass().getSimpleName();
        };
    }
}
