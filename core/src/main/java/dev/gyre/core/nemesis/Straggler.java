package dev.gyre.core.nemesis;

import dev.gyre.core.harness.Draws;
import dev.gyre.core.simulation.Letter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Tests what nodes recover of an exchange that is still open. When a node sends to several peers, the messages to some of
 * them are held back. Another participant handles its message and restarts, clients send competing requests, and only
 * then do the held messages arrive.
 *
 * <p>In some runs the sender loses power instead, before its step is durable. Only some of its peers then know what it has decided.
 *
 * <p>In a cluster with a leader, the {@link Seesaw} and the elections that it causes put all faults into one exchange. Where
 * each request is an exchange of its own, faults that choose their moments independently almost never meet in the same one.
 */
final class Straggler {
    /** The number of times that clients are prompted between the restart and the arrival of the held messages. */
    static final int PROMPTS = 2;

    /** One in this many of the runs with the necessary faults has a straggler. */
    private static final int RUNS_PER_STRAGGLER = 3;

    /** One in this many of the runs with a straggler crashes the sender. */
    private static final int RUNS_PER_CRASHING_SENDER = 3;

    /** One in this many of the steps that send to several peers is struck. */
    private static final int ODDS_OF_SEVERAL = 2;

    /** One in this many of the steps that send to one peer is struck. Most are replies, which end an exchange. */
    private static final int ODDS_OF_ONE = 32;

    private final List<String> nodes;
    private final RandomGenerator random;
    private final Consumer<String> prompt;
    private final Sequence steps;
    private final FaultSwitch clog;
    private final FaultSwitch crash;
    private final boolean crashesSender;

    private Straggler(
            FaultTarget target, FaultSwitch clog, FaultSwitch crash, RandomGenerator random, Consumer<String> prompt) {
        this.nodes = target.nodes();
        this.random = random;
        this.prompt = prompt;
        this.steps = new Sequence(target.agenda());
        this.clog = clog;
        this.crash = crash;
        this.crashesSender = random.nextInt(RUNS_PER_CRASHING_SENDER) == 0;
    }

    /** Returns a straggler for some of the runs that have the faults for it, and otherwise an empty result. */
    static Optional<Straggler> draw(
            FaultTarget target, Map<String, FaultSwitch> faults, RandomGenerator random, Consumer<String> prompt) {
        var clog = faults.get(Faults.CLOG);
        var crashes = Stream.of(Faults.KILL, Faults.KILL_PROCESS)
                .flatMap(name -> Stream.ofNullable(faults.get(name)))
                .toList();
        return clog == null || crashes.isEmpty() || random.nextInt(RUNS_PER_STRAGGLER) > 0
                ? Optional.empty()
                : Optional.of(new Straggler(target, clog, Draws.oneOf(random, crashes), random, prompt));
    }

    /** Strikes at some of the moments that send to peers, and returns whether this is one of them. */
    boolean strikes(Moment moment) {
        var receivers = moment.sent().stream().map(Letter::dest).distinct().toList();
        int odds = receivers.size() > 1 ? ODDS_OF_SEVERAL : ODDS_OF_ONE;
        if (receivers.isEmpty() || !steps.isDone() || random.nextInt(odds) > 0) {
            return false;
        }
        var peers = FaultArguments.shuffled(receivers, random);
        int held = 1 + random.nextInt(Math.max(1, peers.size() - 1));
        var links = peers.subList(0, held).stream()
                .map(peer -> moment.node() + LinkFault.TO + peer)
                .toList();
        if (crashesSender) {
            steps.then(() -> clog.begin(links))
                    .then(() -> crash.begin(List.of(moment.node())))
                    .then(crash::end)
                    .after(Tactic.Span.LONG.drawNanos(random), clog::end);
            return true;
        }
        var victim = held < peers.size() && random.nextInt(4) > 0 ? peers.getLast() : Draws.oneOf(random, nodes);
        steps.then(() -> clog.begin(links))
                .after(Tactic.Span.SHORT.drawNanos(random), () -> crash.begin(List.of(victim)))
                .then(crash::end);
        for (int i = 0; i < PROMPTS; i++) {
            steps.then(() -> nodes.forEach(prompt)).after(Tactic.Span.SHORT.drawNanos(random), () -> {});
        }
        steps.after(Tactic.Span.SHORT.drawNanos(random), clog::end);
        return true;
    }
}
