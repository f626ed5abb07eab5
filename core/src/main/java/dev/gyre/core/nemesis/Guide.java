package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import dev.gyre.core.simulation.Letter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Aims faults at the moments at which nodes do something unusual.
 *
 * <p>A deep bug needs several faults, each within a round trip of a certain step. Independent random times almost never
 * achieve that. So a guided run draws a rule for each of its kinds of faults: a {@link Tactic}, and the signatures of
 * the steps after which to apply it, such as "restart a node whenever it has voted". The rules stay the same throughout
 * the run, so a seed that has drawn a harmful combination tries it many times. This follows PCT (Burckhardt and
 * others, 2010) in making few random choices per run, and Mallory (Meng and others, 2023) in reacting to the nodes.
 *
 * <p>Faults without pause would leave nothing to corrupt, and nobody to see the damage. So a run consists of episodes
 * with a limited number of strikes, and the next begins when clients have been served again. A settled cluster does
 * nothing unusual, so an episode may begin by deposing the leader, or with a swing of the {@link Seesaw}.
 *
 * <p>If the nodes communicate only to serve requests, some runs have a {@link Straggler} instead of rules and episodes.
 */
final class Guide {
    /** The time after which faults begin although no client has been served. */
    private static final long WATCH_MAX_NANOS = 1_000_000_000L;

    /** The time after which an episode ends although too few clients have been served. */
    private static final long EPISODE_MAX_NANOS = 3_000_000_000L;

    /** The mean time between two strikes is at least this, which bounds the cost of a run and the size of a script. */
    private static final long STRIKE_COST_NANOS = 150_000_000;

    private static final long BURST_NANOS = 12 * STRIKE_COST_NANOS;

    /** One run in this many prompts the clients of all nodes at once, so that requests race with each other. */
    private static final int RUNS_PER_CROWD = 6;

    /** One in this many changes of a folder prompts clients, so that the state changes while a snapshot is written. */
    private static final int FILE_MOMENTS_PER_PROMPT = 3;

    /** The most moments of its victim by which a strike may be late. */
    private static final int LAG_MAX = 3;

    private final FaultTarget target;
    private final Agenda agenda;
    private final RandomGenerator random;
    private final BooleanSupplier hasMajority;
    private final Consumer<String> prompt;
    private final MomentFinder finder;
    private final List<Rule> rules = new ArrayList<>();
    private final Map<String, FaultSwitch> faults;
    private final Sequence timeout;
    private final Focus promptFocus;
    private final Optional<RandomGenerator> stragglerRandom;
    private @Nullable Seesaw seesaw;
    private @Nullable Straggler straggler;
    private @Nullable Interrupter interrupter;
    private boolean hasDrawn;
    private int strikesPerEpisode;
    private int repliesPerEpisode;
    private int strikesLeft;
    private int repliesLeft = 1;
    private long paidUntilNanos;
    private boolean isStopped;

    /**
     * Creates a guide that does nothing until it is started.
     *
     * @param faults faults that {@linkplain Faults#canBeGuided can be guided}, by name
     * @param stragglerRandom the numbers of a {@link Straggler}, or empty if the run must not have one
     * @param prompt makes clients send requests to a node soon
     */
    Guide(
            FaultTarget target,
            Map<String, FaultSwitch> faults,
            RandomGenerator random,
            Optional<RandomGenerator> stragglerRandom,
            BooleanSupplier hasMajority,
            Consumer<String> prompt) {
        this.target = target;
        this.agenda = target.agenda();
        this.faults = faults;
        this.random = random;
        this.stragglerRandom = stragglerRandom;
        this.hasMajority = hasMajority;
        this.prompt = random.nextInt(RUNS_PER_CROWD) == 1 ? crowd(target.nodes(), prompt) : prompt;
        finder = new MomentFinder(agenda, target.nodes(), this::consider);
        timeout = new Sequence(agenda);
        promptFocus = new Focus(random, true);
    }

    private static Consumer<String> crowd(List<String> nodes, Consumer<String> prompt) {
        return node -> {
            prompt.accept(node);
            nodes.forEach(prompt);
        };
    }

    /** Watches the nodes until they first serve a client, because the rules depend on how they communicate. */
    void start() {
        target.activity().feed(finder);
        timeout.after(WATCH_MAX_NANOS, () -> unsettle(leader()));
    }

    private void drawRules() {
        hasDrawn = true;
        interrupter = Interrupter.draw(agenda, faults, random).orElse(null);
        straggler = stragglerRandom
                .filter(numbers -> !finder.hasOwnTraffic())
                .flatMap(numbers -> Straggler.draw(target, faults, numbers, prompt))
                .orElse(null);
        if (straggler != null) {
            return;
        }
        // Nodes with traffic of their own mostly have quorums. Others may just as well be shards.
        boolean swings = faults.containsKey(Faults.PARTITION)
                && target.nodes().size() > 2
                && random.nextDouble() < (finder.hasOwnTraffic() ? 0.9 : 0.5);
        seesaw = swings ? new Seesaw(target, faults, random, prompt) : null;
        faults.forEach((name, fault) -> {
            var noise = Noise.draw(name, random);
            if (noise.isPresent() && (!swings || name.equals(Faults.DUPLICATE) || random.nextBoolean())) {
                agenda.firstAfter(1, () -> fault.begin(noise.get()));
            } else if (!swings || !Seesaw.FAULTS.contains(name)) {
                rules.add(new Rule(name, fault));
            }
        });
        strikesPerEpisode = Draws.oneOf(random, swings ? List.of(0, 0, 0, 2) : List.of(1, 3, 10));
        repliesPerEpisode = Draws.oneOf(random, swings ? List.of(2, 2, 3, 8) : List.of(8, 24));
        if (!swings && !rules.isEmpty()) {
            Draws.oneOf(random, rules).strikeAtRandom(); // so that the run has a fault even if no moment comes
        }
    }

    void stop() {
        isStopped = true;
        timeout.clear();
    }

    /** Begins an episode with a fault that forces the nodes to reorganize. */
    private void unsettle(String node) {
        if (!hasDrawn) {
            drawRules();
        }
        if (straggler != null) {
            return;
        }
        strikesLeft = strikesPerEpisode;
        repliesLeft = 1 + random.nextInt(repliesPerEpisode);
        timeout.clear().after(EPISODE_MAX_NANOS, () -> unsettle(leader()));
        if (seesaw != null) {
            pay(1);
            seesaw.swing(node);
        } else if (finder.hasOwnTraffic() || random.nextInt(4) == 0) {
            var able = rules.stream().filter(rule -> rule.deposing.isPresent()).toList();
            if (!able.isEmpty()) {
                var rule = Draws.oneOf(random, able);
                rule.strike(rule.deposing.orElseThrow(), node, List.of());
            }
        }
    }

    private String leader() {
        return target.activity().leader().orElseGet(() -> Draws.oneOf(random, target.nodes()));
    }

    private void consider(Moment moment) {
        if (isStopped || paidUntilNanos > agenda.nowNanos() + BURST_NANOS) {
            return;
        }
        if (interrupter != null && interrupter.strikes(moment)) {
            pay(1);
        }
        if (moment.work() == Moment.Work.FILES && random.nextInt(FILE_MOMENTS_PER_PROMPT) == 0) {
            prompt.accept(moment.node());
        }
        if (straggler != null) {
            if (straggler.strikes(moment)) {
                pay(1 + Straggler.PROMPTS);
            }
        } else if (moment.hasServed() && --repliesLeft == 0) {
            unsettle(random.nextBoolean() ? leader() : moment.node());
        } else if (seesaw != null && seesaw.selects(moment)) {
            unsettle(moment.node());
        } else if (seesaw != null && moment.hasServed()) {
            seesaw.promptMinority();
        } else if (moment.sent().size() > 1 && promptFocus.selects(moment)) {
            prompt.accept(moment.node());
        }
        for (var rule : rules) {
            rule.consider(moment);
        }
    }

    private void pay(int strikes) {
        paidUntilNanos = Math.max(paidUntilNanos, agenda.nowNanos()) + strikes * STRIKE_COST_NANOS;
    }

    /** Heals faults early if they leave no majority, since nothing would happen then. The latest is the last to go. */
    private void restoreMajority(Rule latest) {
        if (hasMajority.getAsBoolean()) {
            return;
        }
        for (var rule : rules) {
            if (rule.fault.isActive() && (seesaw != null || !rule.equals(latest))) {
                rule.steps.clear().after(Tactic.Span.SHORT.drawNanos(random), rule.fault::end);
            }
        }
    }

    private final class Rule {
        private final String name;
        private final FaultSwitch fault;
        private final Tactic tactic;
        private final Optional<Tactic> deposing;
        private final Sequence steps = new Sequence(agenda);
        private final Focus focus = new Focus(random, random.nextBoolean());
        private final boolean lags = random.nextInt(3) == 0;

        /** Whether the next moment ends the fault early and starts it anew. */
        private final boolean moves = random.nextInt(3) == 0;

        private String victim = "";
        private int lag = -1;

        Rule(String name, FaultSwitch fault) {
            var tactics = Tactic.of(name);
            this.name = name;
            this.fault = fault;
            tactic = Draws.oneOf(random, tactics);
            deposing = tactics.stream().filter(Tactic::deposes).findFirst();
        }

        void consider(Moment moment) {
            boolean isDue = lag >= 0 && moment.node().equals(victim);
            if (!isDue && strikesLeft > 0 && (moves || steps.isDone()) && focus.selects(moment)) {
                victim = moment.node();
                lag = lags ? random.nextInt(LAG_MAX + 1) : 0;
                isDue = true;
            }
            if (isDue && lag-- == 0) {
                strike(tactic, victim, moment.sent());
            }
        }

        void strikeAtRandom() {
            var what = Faults.named(name).orElseThrow().draw(target.nodes(), random);
            steps.then(() -> fault.begin(what)).after(Tactic.Span.SHORT.drawNanos(random), fault::end);
        }

        void strike(Tactic chosen, String node, List<Letter> sent) {
            var what = chosen.aim(node, sent, target.nodes(), random);
            if (what.isEmpty()) {
                return;
            }
            strikesLeft--;
            pay(1);
            prompt.accept(node);
            Runnable begin = () -> {
                target.activity().struck(node);
                fault.begin(what);
                if (chosen.lasts()) {
                    restoreMajority(this);
                }
            };
            steps.clear().then(fault::end).then(begin).after(chosen.drawNanos(random), fault::end);
        }
    }
}
