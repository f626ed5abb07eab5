package dev.gyre.core.simulation;

import dev.gyre.core.audit.Resource;
import dev.gyre.core.nemesis.FaultTarget;
import dev.gyre.core.nemesis.OutageFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Applies the {@link Fault}s of a plan or a scenario to the target of the nemesis. It chooses neither their
 * victims nor their times. Not thread-safe.
 */
final class ScriptedFaults {
    private static final String PARTITION = "partition";

    /** The name under which the audit knows of all faults that the nemesis does not inject. They last until all is healed. */
    private static final String PLANNED = "planned faults";

    private final FaultTarget target;
    private final SimulatedNetwork network;
    private final List<String> machines;
    private final RunLog log;
    private final Timeline timeline;
    private final RandomStreams streams;
    private final UnaryOperator<String> known;

    /** The faults and repairs that are scheduled, which must not outlast the chaos phase. */
    private final List<Timeline.Handle> scheduled = new ArrayList<>();

    /**
     * Creates the faults of one run.
     *
     * @param machines the nodes of all roles, without auxiliary services
     * @param known returns an id that a fault of the network may name, and throws for any other
     */
    ScriptedFaults(
            FaultTarget target, List<String> machines, RunLog log, RandomStreams streams, UnaryOperator<String> known) {
        this.target = target;
        this.network = target.network();
        this.machines = machines;
        this.log = log;
        this.timeline = log.timeline();
        this.streams = streams;
        this.known = known;
    }

    private SimulatedNode<?, ?> node(String id) {
        return target.simulated(id).orElseThrow();
    }

    /** Tells the audit of a fault that does not come from the nemesis. */
    void disturb() {
        timeline.audit().faultBegan(PLANNED, Resource.NODES);
    }

    /** Schedules the steps of a plan that begin before a time. */
    void follow(FaultPlan plan, long limitNanos) {
        plan.steps().stream()
                .filter(step -> step.at().toNanos() < limitNanos)
                .forEach(step -> scheduled.add(timeline.at(step.at().toNanos(), () -> inject(step.fault()))));
    }

    void inject(Fault fault) {
        if (!(fault instanceof Fault.RestartingClocks)) {
            disturb();
        }
        log.injected(fault);
        apply(fault);
    }

    private void after(Duration delay, Runnable step) {
        scheduled.add(timeline.after(delay.toNanos(), step));
    }

    private void cutPower(Duration maxDowntime) {
        var random = streams.fork("power at " + timeline.nowNanos());
        for (var id : machines) {
            begin(Outage.CRASHED, id);
            node(id).hangDisk(false);
            after(Duration.ofNanos(random.nextLong(maxDowntime.toNanos() + 1)), () -> end(Outage.CRASHED, id));
        }
    }

    private void fireFaultPoints(double probability) {
        machines.forEach(id -> node(id).fireFaultPoints(probability));
    }

    /** Applies a repair that every run has, and that the story of a failure therefore omits. */
    void heal(Fault repair) {
        log.event("fault", repair.toString());
        apply(repair);
    }

    private void apply(Fault fault) {
        switch (fault) {
            case Fault.Partition(List<List<String>> groups) -> partition(groups);
            case Fault.HealPartition() -> network.mend(PARTITION);
            case Fault.OneWayCut(String src, String dest) ->
                network.cut(link(src, dest), known.apply(src), known.apply(dest));
            case Fault.HealOneWayCut(String src, String dest) ->
                network.mend(link(known.apply(src), known.apply(dest)));
            case Fault.SlowLink(String src, String dest, double factor) ->
                network.slow(known.apply(src), known.apply(dest), factor);
            case Fault.ClogLink(String src, String dest) -> network.clog(known.apply(src), known.apply(dest));
            case Fault.UnclogLink(String src, String dest) -> network.unclog(known.apply(src), known.apply(dest));
            case Fault.HealLinks() -> network.heal();
            case Fault.Loss(double probability) -> {
                network.lose(probability);
                machines.forEach(id -> node(id).loseWork(probability)); // auxiliary services are not affected
            }
            case Fault.Duplication(double probability) -> network.duplicate(probability);
            case Fault.Crash(String node) -> node(node).crash();
            case Fault.Restart(String node) -> node(node).start();
            case Fault.Pause(String node) -> node(node).pause();
            case Fault.Resume(String node) -> node(node).resume();
            case Fault.Clock(String node, Duration jump, double rate) ->
                node(node).skew(jump, rate);
            case Fault.SlowDisk(String node, double factor) -> node(node).slowDisk(factor);
            case Fault.FullDisk(String node) -> node(node).fillDisk(true);
            case Fault.FailingDisk(String node) -> node(node).failSyncs(true);
            case Fault.MendDisk(String node) -> node(node).mendDisk();
            case Fault.PowerLoss(Duration stall, Duration maxDowntime) -> {
                machines.forEach(id -> node(id).hangDisk(true));
                after(stall, () -> cutPower(maxDowntime));
            }
            case Fault.AtLeader(Outage outage, Duration duration) ->
                target.activity().leader().ifPresent(leader -> {
                    begin(outage, leader);
                    after(duration, () -> end(outage, leader));
                });
            case Fault.Reordering(double probability, Duration maxDelay, Duration duration) -> {
                network.reorder(probability, maxDelay.toNanos());
                after(duration, () -> network.reorder(0, 0));
            }
            case Fault.NarrowLink(String src, String dest, long bytesPerSecond, Duration duration) -> {
                network.narrow(known.apply(src), known.apply(dest), bytesPerSecond);
                after(duration, () -> network.widen(src, dest));
            }
            case Fault.WallClock(String node, Duration offset, Duration duration) -> {
                node(node).offsetWallClock(offset);
                after(duration, () -> node(node).offsetWallClock(Duration.ZERO));
            }
            case Fault.RestartingClocks() -> machines.forEach(id -> node(id).restartClockWithNode());
            case Fault.HungDisk(String node, Duration duration) -> {
                node(node).hangDisk(true);
                after(duration, () -> node(node).hangDisk(false));
            }
            case Fault.FaultPoints(double probability, Duration duration) -> {
                fireFaultPoints(probability);
                after(duration, () -> fireFaultPoints(0));
            }
            case Fault.FlippedBit(String node, double where) -> target.corrupt(node, where);
        }
    }

    private static String link(String src, String dest) {
        return "one-way cut " + src + " > " + dest;
    }

    private void partition(List<List<String>> groups) {
        var members =
                groups.stream().map(group -> group.stream().map(known).toList()).toList();
        var affected = new LinkedHashSet<>(machines);
        members.forEach(affected::addAll);
        for (var src : affected) {
            for (var dest : affected) {
                boolean together = members.stream().anyMatch(group -> group.contains(src) && group.contains(dest));
                if (!together && !src.equals(dest)) {
                    network.cut(PARTITION, src, dest);
                }
            }
        }
    }

    /** Takes a node out of service, until {@link #healAll} at the latest. */
    void begin(Outage outage, String id) {
        disturb();
        log.describe(id + " is " + outage.label());
        OutageFault.begin(target, id, outage);
    }

    private void end(Outage outage, String id) {
        log.describe(id + " is no longer " + outage.label());
        OutageFault.end(target, id, outage);
    }

    /** Heals all faults on the network and on these nodes, and cancels those that are still to come. */
    void healAll(List<String> nodes) {
        timeline.audit().faultEnded(PLANNED);
        timeline.recorder().ifPresent(recorder -> recorder.faultsEnded(""));
        scheduled.forEach(Timeline.Handle::cancel);
        scheduled.clear();
        fireFaultPoints(0);
        network.reorder(0, 0);
        heal(new Fault.HealLinks());
        heal(new Fault.Loss(0));
        heal(new Fault.Duplication(0));
        for (var id : nodes) {
            node(id).offsetWallClock(Duration.ZERO);
            heal(new Fault.MendDisk(id));
            // A resumed node may stop on a pending disk error, so restart it after resuming.
            heal(new Fault.Resume(id));
            heal(new Fault.Restart(id));
            heal(new Fault.Clock(id, Duration.ZERO, 1));
        }
    }
}
