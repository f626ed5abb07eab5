package dev.gyre.maelstrom.nemesis;

import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.core.simulation.Timeline.Handle;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Starts and ends faults while operations run. Each kind has its own schedule: it starts at once, and after a random time from 0 to twice
 * the interval it ends, or starts again. The last step is always a repair.
 *
 * <p>Faults of several kinds can leave no majority, and then nothing that needs one is served. If that lasts for an interval, some are repaired
 * at once, and there is a calm in which none begins.
 */
public final class Nemesis {
    /** Within this time, nodes that have just started elect a leader and serve. */
    private static final long CALM_MIN_NANOS = 3_000_000_000L;

    private final Timeline timeline;
    private final FaultTarget target;
    private final long intervalNanos;
    private final Consumer<Step> observer;
    private final List<Cycle> cycles = new ArrayList<>();
    private final List<Blow> blows = new ArrayList<>();
    private final List<ScheduledFault> strikes = new ArrayList<>();
    private final Map<String, String> active = new TreeMap<>();
    private final SortedMap<String, ScheduledFault> inForce = new TreeMap<>();
    private long beganNanos;
    private boolean isStopped;
    private boolean hasMajority = true;
    private long majorityFromNanos;
    /** The longest time with a majority that is over; negative as long as there always was one. */
    private long longestMajorityNanos = -1;

    private long calmUntilNanos;
    private Handle truce;

    /**
     * A step of the nemesis.
     *
     * @param fault the kind of fault
     * @param begins whether the fault started; otherwise it ended
     * @param description the random choices, for people; at the end the outcome, if it varies
     * @param error the reason of an unusual outcome, for people; empty otherwise
     */
    public record Step(String fault, boolean begins, String description, Optional<String> error) {
        /** A step about which there is no more to say. */
        public Step(String fault, boolean begins, String description) {
            this(fault, begins, description, Optional.empty());
        }
    }

    /**
     * A nemesis without active faults.
     *
     * @param intervalNanos the mean time between two steps of a kind, above 0
     * @param observer called after each step
     */
    public Nemesis(Timeline timeline, FaultTarget target, long intervalNanos, Consumer<Step> observer) {
        this.timeline = timeline;
        this.target = target;
        this.intervalNanos = intervalNanos;
        this.observer = observer;
        truce = timeline.at(0, () -> {});
    }

    /** Starts the schedules of some kinds of faults. */
    public void start(Collection<Fault> faults, RandomStreams random) {
        beganNanos = timeline.nowNanos();
        for (var fault : faults) {
            var cycle = new Cycle(fault, random.fork("fault " + fault.name()));
            cycles.add(cycle);
            cycle.begin();
        }
    }

    /**
     * Strikes and repairs exactly at given times, counted from now.
     *
     * @param given in order of time; a kind strikes again only when it was repaired
     * @throws IllegalArgumentException if there is no such fault, it cannot strike what it is to strike, or two of a kind overlap
     */
    public void follow(List<ScheduledFault> given) {
        beganNanos = timeline.nowNanos();
        var kinds = new TreeMap<String, Blow>();
        var repaired = new TreeMap<String, Long>();
        for (var strike : given) {
            var blow = kinds.computeIfAbsent(strike.fault(), this::blow);
            if (strike.fromNanos() < repaired.getOrDefault(strike.fault(), 0L)) {
                throw new IllegalArgumentException("the fault " + strike.fault() + " strikes at " + strike.fromNanos()
                        + " ns, before the one of its kind ahead of it is repaired");
            }
            repaired.put(strike.fault(), strike.untilNanos());
            at(strike.fromNanos(), () -> blow.begin(strike.what()));
            if (strike.untilNanos() != ScheduledFault.END) {
                at(strike.untilNanos(), blow::end);
            }
        }
    }

    private Blow blow(String name) {
        var fault = Faults.named(name)
                .orElseThrow(() -> new IllegalArgumentException("there is no fault \"" + name + "\"; there are "
                        + String.join(", ", Faults.names()) + ", " + String.join(", ", Faults.simulatedNames())));
        var blow = new Blow(fault);
        blows.add(blow);
        return blow;
    }

    /** At once if it is due now, as in a run that draws its faults: what happens at the same time keeps its order. */
    private void at(long nanos, Runnable step) {
        if (nanos == 0) {
            step.run();
        } else {
            timeline.after(nanos, step);
        }
    }

    /** Repairs all faults and stops. */
    public void stop() {
        isStopped = true;
        cycles.forEach(Cycle::stop);
        blows.forEach(Blow::end);
    }

    /** Whether there was a majority so far, at least for so long that nodes could serve. */
    public boolean leftMajority() {
        long present = hasMajority ? timeline.nowNanos() - majorityFromNanos : 0;
        return longestMajorityNanos < 0 || Math.max(present, longestMajorityNanos) >= CALM_MIN_NANOS;
    }

    /** Called after each step. */
    private void look() {
        boolean isLeft = MajorityCheck.isLeft(target, inForce.values());
        if (isLeft == hasMajority || isStopped) {
            return;
        }
        hasMajority = isLeft;
        long now = timeline.nowNanos();
        if (isLeft) {
            majorityFromNanos = now;
            truce.cancel();
        } else {
            longestMajorityNanos = Math.max(longestMajorityNanos, now - majorityFromNanos);
            truce = timeline.after(intervalNanos, this::callTruce);
        }
    }

    /** The faults that are in force longest end first, as in a run that follows this one. */
    private void callTruce() {
        calmUntilNanos = timeline.nowNanos() + Math.max(CALM_MIN_NANOS, intervalNanos / 2);
        var oldestFirst = new ArrayList<>(cycles);
        oldestFirst.sort(Comparator.comparingInt(cycle -> cycle.blow.strike));
        for (var cycle : oldestFirst) {
            if (!hasMajority) {
                cycle.breakOff();
            }
        }
    }

    /** What has struck, in order: another run can follow it. */
    public List<ScheduledFault> strikes() {
        return List.copyOf(strikes);
    }

    /** Descriptions of the active faults, by kind. */
    public Map<String, String> active() {
        return active;
    }

    /** Strikes with a kind of fault, and repairs it. */
    private final class Blow {
        private final Fault fault;
        /** The index of the strike that is in force; -1 if there is none. */
        private int strike = -1;

        Blow(Fault fault) {
            this.fault = fault;
        }

        void begin(List<String> what) {
            if (isStopped) {
                return;
            }
            var description = fault.strike(target, what);
            strike = strikes.size();
            strikes.add(new ScheduledFault(fault.name(), what, timeline.nowNanos() - beganNanos, ScheduledFault.END));
            inForce.put(fault.name(), strikes.getLast());
            active.put(fault.name(), description);
            observer.accept(new Step(fault.name(), true, description));
            look();
        }

        void end() {
            if (strike < 0) {
                return;
            }
            var struck = strikes.get(strike);
            fault.end(target, struck.what());
            if (!isStopped) {
                strikes.set(strike, struck.at(struck.fromNanos(), timeline.nowNanos() - beganNanos));
            }
            strike = -1;
            inForce.remove(fault.name());
            active.remove(fault.name());
            observer.accept(new Step(fault.name(), false, ""));
            look();
        }
    }

    private final class Cycle {
        private final Fault fault;
        private final Blow blow;
        private final RandomGenerator random;
        private Handle next = timeline.at(0, () -> {});

        Cycle(Fault fault, RandomGenerator random) {
            this.fault = fault;
            this.blow = new Blow(fault);
            this.random = random;
        }

        void begin() {
            if (timeline.nowNanos() < calmUntilNanos) {
                next = timeline.at(calmUntilNanos + random.nextLong(intervalNanos + 1), this::begin);
                return;
            }
            blow.begin(fault.draw(target.nodes(), random));
            schedule(this::end);
        }

        private void end() {
            blow.end();
            schedule(this::begin);
        }

        /** Ends the fault before its time, if it is in force. */
        void breakOff() {
            if (inForce.containsKey(fault.name())) {
                next.cancel();
                end();
            }
        }

        void stop() {
            next.cancel();
            blow.end();
        }

        private void schedule(Runnable step) {
            next = timeline.after(random.nextLong(2 * intervalNanos + 1), step);
        }
    }
}
