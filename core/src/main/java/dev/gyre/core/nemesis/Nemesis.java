package dev.gyre.core.nemesis;

import dev.gyre.core.audit.Resource;
import dev.gyre.core.audit.RunAudit;
import dev.gyre.core.harness.Draws;
import dev.gyre.core.harness.Minority;
import dev.gyre.core.simulation.Outage;
import dev.gyre.core.simulation.RandomStreams;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Injects and heals faults during a run, like Jepsen's nemesis. Each kind of fault has its own schedule: it starts
 * immediately, and then alternates between healed and active at random intervals from 0 to twice the mean. The last
 * step is always to heal it.
 *
 * <p>Faults can leave no majority, so that a consensus-based service makes no progress. If that lasts for a whole
 * interval, or for a shorter limit, the oldest faults are healed early, and no new fault starts for a quiet period.
 *
 * <p>In a guided run, the steps of the nodes time most faults instead; see {@link #startGuided}.
 */
public final class Nemesis {
    /** The minimum quiet period, in which freshly started nodes can elect a leader and serve requests. */
    public static final long QUIET_MIN_NANOS = 3_000_000_000L;

    private final Agenda agenda;
    private final RunAudit audit;
    private final FaultTarget target;
    private final long intervalNanos;
    private final Consumer<Step> observer;
    private final List<Cycle> cycles = new ArrayList<>();
    /** The injectors by kind, in the order in which they are healed at the end. */
    private final Map<String, Injector> injectors = new LinkedHashMap<>();

    private final List<ScheduledFault> strikes = new ArrayList<>();
    private final Map<String, String> active = new TreeMap<>();
    /** The nodes that each active kind of fault stops. */
    private final SortedMap<String, List<String>> inForce = new TreeMap<>();

    private Optional<Guide> guide = Optional.empty();
    private long majorityLossMaxNanos;
    private long beganNanos;
    private boolean isStopped;
    private boolean hasMajority = true;
    private long majorityFromNanos;
    /** The longest finished period with a majority, or negative if the majority has never been lost. */
    private long longestMajorityNanos = -1;

    private long quietUntilNanos;
    private Agenda.Item quietPeriodTimer;

    /**
     * The start or the end of a fault.
     *
     * @param fault the kind of fault
     * @param begins true if the fault started, false if it ended
     * @param description the targets or, at the end, the outcome if the fault has one
     * @param error the reason for an unusual outcome, if any
     */
    public record Step(String fault, boolean begins, String description, Optional<String> error) {
        /** Creates a step without an error. */
        public Step(String fault, boolean begins, String description) {
            this(fault, begins, description, Optional.empty());
        }

        /** Returns whether the fault does not apply to this cluster, and so has had no effect. */
        public boolean isSkipped() {
            return description.startsWith(Faults.SKIPPED);
        }
    }

    /**
     * Creates a nemesis with no active faults.
     *
     * @param intervalNanos the mean time between two steps of one kind, greater than 0
     * @param observer called after each step
     */
    public Nemesis(FaultTarget target, long intervalNanos, Consumer<Step> observer) {
        this.agenda = target.agenda();
        this.audit = agenda.timeline().audit();
        this.target = target;
        this.intervalNanos = intervalNanos;
        this.observer = observer;
        majorityLossMaxNanos = intervalNanos;
        quietPeriodTimer = agenda.at(0, () -> {});
    }

    /** Limits the time for which faults may leave no majority. Call before {@link #start}. */
    public void limitMajorityLoss(long nanos) {
        majorityLossMaxNanos = Math.min(intervalNanos, nanos);
    }

    /** Makes each kind of fault start at a random time of the first interval. Call before {@link #start}. */
    public void staggerStarts() {
        quietUntilNanos = agenda.nowNanos() + 1;
    }

    /**
     * Starts some kinds of faults. A guide times those that it can aim, and the others have their schedules.
     *
     * @param mayStraggle whether the guide may use a {@link Straggler}
     * @param prompt makes clients send requests to a node soon, if the test allows that
     */
    public void startGuided(
            Collection<FaultType> faults, RandomStreams random, boolean mayStraggle, Consumer<String> prompt) {
        healInOrderOf(faults);
        var aimed = new TreeMap<String, FaultSwitch>(injectors);
        aimed.keySet().removeIf(name -> !Faults.canBeGuided(name));
        start(faults.stream().filter(fault -> !aimed.containsKey(fault.name())).toList(), random);
        var stragglerRandom = mayStraggle ? Optional.of(random.fork("straggler")) : Optional.<RandomGenerator>empty();
        var started = new Guide(target, aimed, random.fork("guide"), stragglerRandom, () -> hasMajority, prompt);
        guide = Optional.of(started);
        started.start();
    }

    /**
     * Makes {@link #stop} heal faults in the same order as if these kinds had been started. Call before
     * {@link #follow}.
     */
    public void healInOrderOf(Collection<FaultType> faults) {
        faults.forEach(this::injector);
    }

    private Injector injector(FaultType fault) {
        return injectors.computeIfAbsent(fault.name(), name -> new Injector(fault));
    }

    /** Starts the schedules of some kinds of faults. */
    public void start(Collection<FaultType> faults, RandomStreams random) {
        beganNanos = agenda.nowNanos();
        majorityFromNanos = beganNanos;
        for (var fault : faults) {
            var cycle = new Cycle(fault, random.fork("fault " + fault.name()));
            cycles.add(cycle);
            at(fault.firstNanos(cycle.random), cycle::begin);
        }
    }

    /**
     * Injects and heals faults at given times, relative to now.
     *
     * @param given the faults in time order; two of the same kind must not overlap
     * @param types returns the fault of a name
     * @throws IllegalArgumentException if a fault is unknown, has invalid targets, or overlaps another of its kind
     */
    public void follow(List<ScheduledFault> given, Function<String, FaultType> types) {
        beganNanos = agenda.nowNanos();
        majorityFromNanos = beganNanos;
        var repaired = new TreeMap<String, Long>();
        for (var strike : given) {
            var injector = injectors.computeIfAbsent(strike.fault(), name -> new Injector(types.apply(name)));
            if (strike.fromNanos() < repaired.getOrDefault(strike.fault(), 0L)) {
                throw new IllegalArgumentException("the fault " + strike.fault() + " starts at " + strike.fromNanos()
                        + " ns, before the previous fault of that kind is healed");
            }
            repaired.put(strike.fault(), strike.untilNanos());
            at(strike.fromNanos(), () -> injector.begin(strike.what()));
            if (strike.untilNanos() != ScheduledFault.END) {
                at(strike.untilNanos(), injector::end);
            }
        }
    }

    /**
     * Schedules a step. A step at time 0 runs immediately, as in the original run, to preserve the order of
     * simultaneous events.
     */
    private void at(long nanos, Runnable step) {
        if (nanos == 0) {
            step.run();
        } else {
            agenda.after(nanos, step);
        }
    }

    /** Heals all faults and stops. */
    public void stop() {
        isStopped = true;
        quietPeriodTimer.cancel();
        guide.ifPresent(Guide::stop);
        cycles.forEach(cycle -> cycle.next.cancel());
        injectors.values().forEach(Injector::end);
    }

    /**
     * Takes a minority of the nodes out of service for the rest of the run, and returns them. Call after {@link #stop}.
     */
    public List<String> abandonMinority(RandomGenerator random) {
        var minority = target.quorumGroups().stream()
                .flatMap(group ->
                        Minority.draw(group, target.activity().leader().filter(group::contains), random).stream())
                .toList();
        audit.faultBegan("lasting-outage", Resource.NODES);
        for (var node : minority) {
            var outages = target.simulated(node).isPresent() ? List.of(Outage.values()) : OutageFault.ANYWHERE;
            var outage = Draws.oneOf(random, outages);
            OutageFault.begin(target, node, outage);
            observer.accept(new Step("lasting-outage", true, node + " is " + outage.label()));
        }
        return minority;
    }

    /** Returns whether a majority has always existed so far, or at least once for long enough to serve requests. */
    public boolean leftMajority() {
        long present = hasMajority ? agenda.nowNanos() - majorityFromNanos : 0;
        return longestMajorityNanos < 0 || Math.max(present, longestMajorityNanos) >= QUIET_MIN_NANOS;
    }

    /** Tracks whether a majority exists. Called after each step. */
    private void trackMajority() {
        boolean isLeft = MajorityCheck.isLeft(target, inForce.values());
        if (isLeft == hasMajority || isStopped) {
            return;
        }
        hasMajority = isLeft;
        long now = agenda.nowNanos();
        if (isLeft) {
            majorityFromNanos = now;
            quietPeriodTimer.cancel();
        } else {
            longestMajorityNanos = Math.max(longestMajorityNanos, now - majorityFromNanos);
            quietPeriodTimer = agenda.after(majorityLossMaxNanos, this::startQuietPeriod);
        }
    }

    /**
     * Starts a quiet period, and heals faults until a majority exists. The oldest go first, as in a replay of this run.
     */
    private void startQuietPeriod() {
        quietUntilNanos = agenda.nowNanos() + Math.max(QUIET_MIN_NANOS, intervalNanos / 2);
        var oldestFirst = new ArrayList<>(cycles);
        oldestFirst.sort(Comparator.comparingInt(cycle -> cycle.injector.strike));
        for (var cycle : oldestFirst) {
            if (!hasMajority) {
                cycle.breakOff();
            }
        }
    }

    /** Returns the faults injected so far, in order, for another run to follow. */
    public List<ScheduledFault> strikes() {
        return List.copyOf(strikes);
    }

    /** Returns descriptions of the active faults, by kind. */
    public Map<String, String> active() {
        return active;
    }

    /** Injects and heals one kind of fault, and records each occurrence. */
    private final class Injector implements FaultSwitch {
        private final FaultType fault;
        /** The index of the active occurrence in {@code strikes}, or -1. */
        private int strike = -1;

        Injector(FaultType fault) {
            this.fault = fault;
        }

        @Override
        public boolean isActive() {
            return strike >= 0;
        }

        @Override
        public void begin(List<String> drawn) {
            var allowed = new ScheduledFault(fault.name(), drawn, 0, 0);
            for (var node : target.spared(fault.name())) {
                allowed = allowed.without(node);
            }
            var what = allowed.what();
            if (isStopped || (what.isEmpty() && !drawn.isEmpty())) {
                return;
            }
            end();
            var description = fault.inject(target, what);
            if (!description.startsWith(Faults.SKIPPED)) {
                audit.faultBegan(fault.name(), Faults.resourceOf(fault.name()));
            }
            strike = strikes.size();
            strikes.add(new ScheduledFault(fault.name(), what, agenda.nowNanos() - beganNanos, ScheduledFault.END));
            inForce.put(fault.name(), fault.stopped(what));
            active.put(fault.name(), description);
            observer.accept(new Step(fault.name(), true, description));
            trackMajority();
        }

        @Override
        public void end() {
            if (strike < 0) {
                return;
            }
            var struck = strikes.get(strike);
            audit.faultEnded(fault.name());
            fault.heal(target, struck.what());
            if (!isStopped) {
                strikes.set(strike, struck.at(struck.fromNanos(), agenda.nowNanos() - beganNanos));
            }
            strike = -1;
            inForce.remove(fault.name());
            active.remove(fault.name());
            observer.accept(new Step(fault.name(), false, ""));
            trackMajority();
        }
    }

    private final class Cycle {
        private final FaultType fault;
        private final Injector injector;
        private final RandomGenerator random;
        private Agenda.Item next = agenda.at(0, () -> {});

        Cycle(FaultType fault, RandomGenerator random) {
            this.fault = fault;
            this.injector = injector(fault);
            this.random = random;
        }

        void begin() {
            if (agenda.nowNanos() < quietUntilNanos) {
                next = agenda.at(quietUntilNanos + random.nextLong(intervalNanos + 1), this::begin);
                return;
            }
            if (!fault.hasTarget(target)) {
                next = agenda.after(intervalNanos, this::begin);
                return;
            }
            fault.aim(target, random, what -> {
                if (agenda.isSuspended()) {
                    next = agenda.after(1, this::begin);
                } else if (!isStopped) {
                    injector.begin(what);
                    next = agenda.after(fault.activeNanos(intervalNanos, random), this::end);
                }
            });
        }

        private void end() {
            injector.end();
            long healedNanos = fault.healedNanos(intervalNanos, random);
            if (healedNanos != FaultType.NEVER_AGAIN) {
                next = agenda.after(healedNanos, this::begin);
            }
        }

        /** Heals the fault early, if it is active. */
        void breakOff() {
            if (inForce.containsKey(fault.name())) {
                next.cancel();
                end();
            }
        }
    }
}
