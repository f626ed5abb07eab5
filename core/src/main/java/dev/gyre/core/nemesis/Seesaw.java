package dev.gyre.core.nemesis;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests the intersection of quorums. A minority is cut off, so that a bare majority does the work. A swing replaces
 * that majority by one that shares as few nodes with it as possible. All that the old one has decided must then pass
 * through one node, the pivot, which may lose power at just that moment. The returning nodes may bring along the
 * messages that they sent or missed while they were away.
 */
final class Seesaw {
    /** The faults that a seesaw uses if the run has them. It needs the first. */
    static final List<String> FAULTS =
            List.of(Faults.PARTITION, Faults.CLOG, Faults.KILL, Faults.LOST_WRITES, Faults.WALL_CLOCK);

    /** One swing in this many reunites the nodes, so that they catch up and their differences meet. */
    private static final int SWINGS_PER_REST = 5;

    private final FaultTarget target;
    private final RandomGenerator random;
    private final Consumer<String> prompt;
    private final Sequence steps;
    private final Focus focus;
    private final FaultSwitch partition;
    private final @Nullable FaultSwitch clog;
    private final @Nullable FaultSwitch kill;
    private final @Nullable FaultSwitch lostWrites;
    private final @Nullable FaultSwitch wallClock;
    private List<String> away = List.of();
    private boolean awaitsMoment;

    Seesaw(FaultTarget target, Map<String, FaultSwitch> faults, RandomGenerator random, Consumer<String> prompt) {
        this.target = target;
        this.random = random;
        this.prompt = prompt;
        steps = new Sequence(target.agenda());
        focus = new Focus(random, random.nextBoolean());
        partition = Objects.requireNonNull(faults.get(Faults.PARTITION));
        clog = faults.get(Faults.CLOG);
        kill = faults.get(Faults.KILL);
        lostWrites = faults.get(Faults.LOST_WRITES);
        wallClock = faults.get(Faults.WALL_CLOCK);
    }

    /** Returns whether to swing at this moment, before the majority has served its clients. */
    boolean selects(Moment moment) {
        return awaitsMoment && steps.isDone() && !away.contains(moment.node()) && focus.selects(moment);
    }

    /** Changes the majority. The given node usually leaves it, and otherwise becomes the pivot. */
    void swing(String node) {
        if (!steps.isDone()) {
            return;
        }
        awaitsMoment = random.nextInt(3) > 0;
        var present = FaultArguments.shuffled(target.nodes(), random);
        present.removeAll(away);
        boolean stalls = lostWrites != null && random.nextBoolean();
        if (present.remove(node)) {
            present.add(random.nextInt(stalls ? 2 : 4) == 0 ? present.size() : 0, node);
        }
        var pivot = present.getLast();
        boolean rests = !away.isEmpty() && random.nextInt(SWINGS_PER_REST) == 0;
        away = List.copyOf(present.subList(0, rests ? 0 : (target.nodes().size() - 1) / 2));
        if (stalls) {
            loseWrites(Objects.requireNonNull(lostWrites), pivot);
        }
        if (kill != null) {
            reboot(kill, pivot);
        }
        separate(away);
        if (wallClock != null && !rests && random.nextBoolean()) {
            rewind(wallClock, away.getFirst());
        }
    }

    /** Sets the time of day of a leaving node back, so that a lease seems to last. */
    private void rewind(FaultSwitch fault, String node) {
        steps.then(fault::end).then(() -> fault.begin(WallClockFault.target(node, random)));
    }

    /** Makes clients ask the minority, which may not know what the majority has just told them. */
    void promptMinority() {
        if (!away.isEmpty() && random.nextInt(3) == 0) {
            prompt.accept(away.getFirst());
        }
    }

    private void loseWrites(FaultSwitch fault, String pivot) {
        prompt.accept(pivot);
        steps.then(() -> fault.begin(List.of(pivot))).after(Tactic.Span.SHORT.drawNanos(random), fault::end);
    }

    /** Usually restarts the pivot, and sometimes others, which makes a leader compete again. */
    private void reboot(FaultSwitch fault, String pivot) {
        var victims = target.nodes().stream()
                .filter(node -> random.nextInt(3) < (node.equals(pivot) ? 2 : 1))
                .toList();
        if (!victims.isEmpty()) {
            steps.then(() -> fault.begin(victims)).then(fault::end);
        }
    }

    private void separate(List<String> minority) {
        var majority = new ArrayList<>(target.nodes());
        majority.removeAll(minority);
        steps.then(partition::end);
        if (!minority.isEmpty()) {
            var what = new ArrayList<>(List.of(PartitionShape.MINORITY.label()));
            what.addAll(minority);
            what.addAll(majority);
            steps.then(() -> {
                partition.begin(what);
                target.activity().struck(minority.getFirst());
                prompt.accept(minority.getFirst());
            });
        }
        if (clog != null) {
            holdBack(clog, minority, majority);
        }
    }

    /** Delivers what was held back to the new majority, and makes some of the cut links keep their messages. */
    private void holdBack(FaultSwitch fault, List<String> minority, List<String> majority) {
        var links = minority.stream()
                .flatMap(one -> majority.stream()
                        .flatMap(other -> Stream.of(one + LinkFault.TO + other, other + LinkFault.TO + one)))
                .filter(link -> random.nextInt(3) > 0)
                .toList();
        steps.then(fault::end);
        if (!links.isEmpty()) {
            steps.then(() -> fault.begin(links));
        }
    }
}
