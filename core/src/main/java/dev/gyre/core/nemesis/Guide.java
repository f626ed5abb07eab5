package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import dev.gyre.core.simulation.Letter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Aims faults at the moments at which nodes do something unusual.
 *
 * <p>A deep bug needs several faults, each within a round trip of a certain step. Independent random times almost never
 * achieve that. So a guided run draws a rule for each of its kinds of faults: a {@link Tactic}, and the signatures of
 * the steps after which to apply it, such as "restart a node whenever it has voted". The rules stay the same throughout
 * the run, so a seed that has drawn a harmful combination tries it many times. This follows PCT (Burckhardt and
 * others, 2010) in making few random choices per run, and Mallory (Meng and others, 2023) in reacting to the nodes.
 * Nothing is carried over between seeds, so a seed alone determines its run.
 *
 * <p>Faults without pause would leave nothing to corrupt, and nobody to see the damage. So a run consists of episodes
 * with a limited number of strikes, and the next begins when clients have been served again. A settled cluster does
 * nothing unusual, so an episode may begin by deposing the leader.
 */
final class Guide {
    /** The shares of the signatures to which a rule applies. */
    private static final List<Double> FOCUS = List.of(0.15, 0.3, 0.6);

    /** The most steps that a node takes between a moment and its fault. */
    private static final List<Integer> LAG_MAX = List.of(0, 0, 3);

    /** The time after which an episode ends although too few clients have been served. */
    private static final long EPISODE_MAX_NANOS = 4_000_000_000L;

    /** A rule strikes at most once in this time on average, which bounds the cost of a run and the size of a script. */
    private static final long STRIKE_COST_NANOS = 200_000_000;

    private static final long BURST_NANOS = 8 * STRIKE_COST_NANOS;

    private final FaultTarget target;
    private final Agenda agenda;
    private final RandomGenerator random;
    private final Consumer<String> prompt;
    private final List<Rule> rules = new ArrayList<>();
    private final BooleanSupplier hasMajority;
    private final int strikesPerEpisode;
    private final int repliesPerEpisode;
    private final int prompts;
    private int strikesLeft;
    private int repliesLeft;
    private Agenda.Item nextEpisode;
    private boolean isStopped;

    /** Starts and ends the occurrences of one kind of fault. */
    interface Switch {
        void begin(List<String> what);

        /** Heals the fault, if it is active. */
        void end();

        boolean isActive();
    }

    /**
     * Creates a guide without rules.
     *
     * @param prompt makes a client send a request to a node soon
     */
    Guide(FaultTarget target, RandomGenerator random, BooleanSupplier hasMajority, Consumer<String> prompt) {
        this.target = target;
        this.agenda = target.agenda();
        this.random = random;
        this.prompt = prompt;
        this.hasMajority = hasMajority;
        strikesPerEpisode = Draws.oneOf(random, List.of(3, 6, 12));
        repliesPerEpisode = Draws.oneOf(random, List.of(2, 5, 12));
        repliesLeft = repliesPerEpisode;
        strikesLeft = random.nextBoolean() ? strikesPerEpisode : 0;
        nextEpisode = agenda.after(EPISODE_MAX_NANOS, this::beginEpisode);
        prompts = random.nextInt(3);
    }

    /** Draws the rule for a fault that {@linkplain Faults#canBeGuided can be guided}. */
    void add(String name, Switch fault) {
        rules.add(new Rule(Tactic.of(name), fault));
    }

    void start() {
        target.activity().feed(new MomentFinder(agenda, target.nodes(), this::consider));
    }

    void stop() {
        isStopped = true;
        nextEpisode.cancel();
    }

    private void beginEpisode() {
        strikesLeft = strikesPerEpisode;
        repliesLeft = 1 + random.nextInt(2 * repliesPerEpisode);
        nextEpisode.cancel();
        nextEpisode = agenda.after(EPISODE_MAX_NANOS, this::beginEpisode);
        var able = rules.stream().filter(Rule::canDepose).toList();
        if (!able.isEmpty()) {
            var rule = Draws.oneOf(random, able);
            var leader = target.activity().leader().orElseGet(() -> Draws.oneOf(random, target.nodes()));
            rule.strike(rule.deposing.orElseThrow(), leader, List.of());
        }
    }

    private void consider(Moment moment) {
        if (isStopped) {
            return;
        }
        if (moment.hasServed() && --repliesLeft == 0) {
            beginEpisode();
        }
        for (var rule : rules) {
            rule.consider(moment);
        }
    }

    /** Heals the other faults if they leave no majority together with a new one, since nothing would happen then. */
    private void makeRoomFor(Rule latest) {
        for (var rule : rules) {
            if (!hasMajority.getAsBoolean() && !rule.equals(latest) && rule.fault.isActive()) {
                rule.schedule(1, rule.fault::end);
            }
        }
    }

    private final class Rule {
        private final Switch fault;
        private final Tactic tactic;
        private final Optional<Tactic> deposing;
        private final double focus = Draws.oneOf(random, FOCUS);
        private final double rarePerSecond = Draws.oneOf(random, List.of(0.5, 1.0, 2.0));
        private final int lagMax = Draws.oneOf(random, LAG_MAX);
        private final boolean ignoresRequests = random.nextBoolean();
        /** Whether the next moment ends the fault early and starts it anew. */
        private final boolean moves = random.nextInt(3) > 0;

        private final Map<Long, Boolean> isInFocus = new LinkedHashMap<>();
        private Agenda.Item next = agenda.at(0, () -> {});
        private String victim = "";
        private int lag = -1;
        private long paidUntilNanos;

        Rule(List<Tactic> tactics, Switch fault) {
            this.fault = fault;
            tactic = Draws.oneOf(random, tactics);
            deposing = tactics.stream().filter(Tactic::deposes).findFirst();
        }

        boolean canDepose() {
            return deposing.isPresent() && !isExhausted();
        }

        private boolean isExhausted() {
            return strikesLeft <= 0 || paidUntilNanos > agenda.nowNanos() + BURST_NANOS;
        }

        void consider(Moment moment) {
            if ((lag < 0 || !moment.node().equals(victim)) && selects(moment)) {
                victim = moment.node();
                lag = random.nextBoolean() ? 0 : random.nextInt(lagMax + 1);
            }
            if (lag >= 0 && moment.node().equals(victim) && lag-- == 0) {
                strike(tactic, victim, moment.sent());
            }
        }

        private boolean selects(Moment moment) {
            if ((ignoresRequests && moment.isRequested())
                    || (fault.isActive() && !moves)
                    || isExhausted()) {
                return false;
            }
            double rarity = rarePerSecond / moment.perSecond();
            return isInFocus.computeIfAbsent(moment.signature(), first -> random.nextDouble() < focus)
                    && random.nextDouble() < Math.min(0.8, rarity * rarity);
        }

        void strike(Tactic chosen, String node, List<Letter> sent) {
            var what = chosen.aim(node, sent, target.nodes(), random);
            if (what.isEmpty()) {
                return;
            }
            strikesLeft--;
            paidUntilNanos = Math.max(paidUntilNanos, agenda.nowNanos()) + STRIKE_COST_NANOS;
            for (int i = 0; i < prompts; i++) {
                prompt.accept(node);
            }
            // Starting or healing a fault may run a node and so strike again, which must find its next step scheduled.
            schedule(1, () -> {
                schedule(1, () -> {
                    schedule(chosen.drawNanos(random), fault::end);
                    target.activity().struck(node);
                    fault.begin(what);
                    if (chosen.lasts()) {
                        makeRoomFor(this);
                    }
                });
                fault.end();
            });
        }

        private void schedule(long delayNanos, Runnable step) {
            next.cancel();
            next = agenda.firstAfter(delayNanos, step);
        }
    }
}
