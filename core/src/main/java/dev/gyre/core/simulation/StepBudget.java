package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Detects a run that will never end, and describes the messages that keep it busy. This is a low-level class for custom
 * test harnesses, which pass it the delivered messages and call {@link #exceeded} after each step of the timeline.
 *
 * <p>A step takes no virtual time, so messages or timers that cause each other without delay stop the clock. If they
 * have a delay but multiply, the clock advances ever more slowly until the memory is full. One limit covers both: it
 * applies to the steps at one instant, and to the steps that are waiting. This class is not thread-safe.
 *
 * @hidden
 */
@Internal
public final class StepBudget implements SimulatedNetwork.Observer {
    /** The default limit: far more than a burst of requests needs, and reached within seconds. */
    public static final int DEFAULT_STEPS = 1_000_000;

    /** The number of recent messages from which the circling ones are found. */
    private static final int RECENT_MAX = 1000;

    /** Keeps the description within one screen. */
    private static final int ROUTES_MAX = 8;

    private final Timeline timeline;
    private final int steps;
    private final ArrayDeque<Letter> recent = new ArrayDeque<>();

    /** Creates a budget of {@link #DEFAULT_STEPS}. */
    public StepBudget(Timeline timeline) {
        this(timeline, DEFAULT_STEPS);
    }

    /** Creates a budget that allows {@code steps} at one instant, and as many waiting ones. */
    public StepBudget(Timeline timeline, int steps) {
        this.timeline = timeline;
        this.steps = steps;
    }

    @Override
    public void received(long number, Letter letter) {
        // Messages from before half of the budget was spent are not part of the problem.
        if (Math.max(timeline.stepsAtInstant(), timeline.waiting()) > steps / 2) {
            if (recent.size() == RECENT_MAX) {
                recent.removeFirst();
            }
            recent.add(letter);
        } else if (!recent.isEmpty()) {
            recent.clear();
        }
    }

    /**
     * The description of an exceeded budget.
     *
     * @param summary one clause that names the limit
     * @param evidence lines about the steps that keep the run busy
     * @hidden
     */
    @Internal
    public record Overrun(String summary, String evidence) {}

    /** Returns a description in several lines if the budget is exceeded, and otherwise an empty result. */
    public Optional<String> exceeded() {
        return overrun().map(found -> "livelock: " + found.summary + ". " + found.evidence);
    }

    /** Returns the parts of that description. */
    public Optional<Overrun> overrun() {
        if (timeline.stepsAtInstant() > steps) {
            return Optional.of(new Overrun(
                    "virtual time stands still at " + Wording.time(timeline.nowNanos()) + " after " + steps + " steps",
                    culprits()));
        }
        if (timeline.waiting() > steps) {
            return Optional.of(new Overrun(
                    "more than " + steps + " messages and other steps are waiting at "
                            + Wording.time(timeline.nowNanos()),
                    culprits()));
        }
        return Optional.empty();
    }

    private String culprits() {
        if (recent.isEmpty()) {
            return "No message is being delivered; look for a timer or an action that schedules itself without delay"
                    + timeline.lastNode()
                            .map(node -> ". The last node to run was " + node)
                            .orElse("");
        }
        var counts = new LinkedHashMap<String, Integer>();
        var examples = new LinkedHashMap<String, Letter>();
        for (var letter : recent) {
            var route = letter.src() + " -> " + letter.dest() + " " + letter.type();
            counts.merge(route, 1, Integer::sum);
            examples.put(route, letter);
        }
        var text = new StringBuilder("These messages are circling (of the last " + recent.size() + "):");
        examples.entrySet().stream()
                .map(route -> Map.entry(
                        (route.getKey() + " " + route.getValue().summary()).strip(),
                        counts.getOrDefault(route.getKey(), 0)))
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(ROUTES_MAX)
                .forEach(route -> text.append("\n  " + route.getValue() + " x " + route.getKey()));
        if (counts.size() > ROUTES_MAX) {
            text.append("\n  and messages on " + Wording.count(counts.size() - ROUTES_MAX, "more route"));
        }
        return text + "\nA node should not answer or pass on a message that tells it nothing new";
    }
}
