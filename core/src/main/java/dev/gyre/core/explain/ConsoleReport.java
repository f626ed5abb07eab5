package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the key steps, as many as fit on one screen. Each gets its event, its changes and its most telling effect at
 * first. The room that is left goes to the details of the most important ones.
 */
public final class ConsoleReport {
    static final int LINES_MAX = 45;
    private static final int WIDTH = 120;

    /** A request that passes through several roles takes more steps, and its lines are called through more classes. */
    static final int LINES_WITH_ROLES_MAX = 80;

    private static final int WIDTH_WITH_ROLES = 160;
    private static final int EFFECTS_MAX = 3;

    /** The lines for the changes of a step in detail, and for all that a restart has forgotten. */
    private static final int CHANGE_LINES_MAX = 4;

    /** The room for a change in a brief step, which leaves some for a second one. */
    private static final int CHANGE_WIDTH = 72;

    private static final int FRAMES_MAX = 3;
    private static final String INDENT = " ".repeat(12);

    /** Matches line breaks, and the characters with which a service's text could control the terminal. */
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}+");

    private final Explanation explanation;
    private final Step end;
    private final boolean hasRoles;
    private final int width;

    private ConsoleReport(Explanation explanation) {
        this.explanation = explanation;
        this.end = explanation.symptoms.end();
        this.hasRoles = explanation.run.hasRoles();
        this.width = hasRoles ? WIDTH_WITH_ROLES : WIDTH;
    }

    /** Returns the lines of the report. {@code ►} marks the symptoms, and {@code ◆} the point of no return. */
    public static List<String> lines(Explanation explanation) {
        var report = new ConsoleReport(explanation);
        var blocks = new TreeMap<Integer, List<String>>();
        int room = report.hasRoles ? LINES_WITH_ROLES_MAX : LINES_MAX;
        for (var pick : explanation.picks) {
            var block = report.block(pick, pick.step().equals(report.end));
            if (block.size() <= room) {
                blocks.put(pick.step().number, block);
                room -= block.size();
            }
        }
        for (var pick : explanation.picks) {
            var brief = blocks.get(pick.step().number);
            var block = report.block(pick, /* isDetailed= */ true);
            if (brief != null && block.size() - brief.size() <= room) {
                blocks.put(pick.step().number, block);
                room -= block.size() - brief.size();
            }
        }
        return Stream.concat(
                        blocks.values().stream().flatMap(List::stream),
                        explanation.stop.or(explanation.noReturn::describe).stream())
                .map(line -> CONTROL.matcher(line).replaceAll(" "))
                .toList();
    }

    private List<String> block(KeySteps.Pick pick, boolean isDetailed) {
        var step = pick.step();
        boolean isRestart = step.kind == Step.Kind.RESTART;
        var lines = new ArrayList<String>();
        var callback = namingCallback(step);
        var event = callback.map(effect -> step.node + ": " + effect.text()).orElseGet(() -> event(step));
        var heading = String.format(
                Locale.ROOT, "%s %-5s %9s  %s", mark(step), "#" + step.number, Text.seconds(step.atNanos), event);
        var origin = callback.map(Effect::stack).orElse(hasRoles ? step.timerSetAt : List.of());
        boolean hasLines = step.effects.stream()
                .anyMatch(effect -> !effect.stack().isEmpty()
                        && (effect.message() != null
                                || effect.kind() == Effect.Kind.CALL
                                || effect.kind() == Effect.Kind.QUERY));
        lines.add(fitted(
                heading,
                (origin.isEmpty() || hasLines ? "" : "  from " + places(origin, FRAMES_MAX))
                        + (pick.why().isEmpty() ? "" : "  (" + pick.why() + ")")));
        var changes = explanation.tellingChanges(step).stream().map(Change::describe);
        if (isRestart || (isDetailed && step.kind != Step.Kind.START)) {
            lines.addAll(wrapped(isRestart ? "forgets: " : "", changes.toList(), CHANGE_LINES_MAX));
        } else if (step.kind != Step.Kind.START) {
            lines.addAll(wrapped(
                    "", changes.map(text -> Text.abridged(text, CHANGE_WIDTH)).toList(), 1));
        }
        var others = step.effects.stream()
                .filter(effect -> !callback.equals(Optional.of(effect)))
                .toList();
        effects(step, others, isDetailed ? EFFECTS_MAX : isRestart ? 0 : 1)
                .forEach(group -> lines.add(describe(group)));
        return lines;
    }

    /** Returns the callback that says more than the event of a step, which is then one of Gyre's own. */
    private Optional<Effect> namingCallback(Step step) {
        boolean isNamed = step.isStart() || (step.received != null && step.received.isOfApplication);
        return step.callbacks().stream()
                .filter(effect -> hasRoles ? !isNamed : effect.text().equals(step.label))
                .max(Comparator.comparingDouble(this::weight));
    }

    private double weight(Effect effect) {
        boolean isSymptom = hasRoles
                && explanation.symptoms.messages().stream().anyMatch(message -> message.equals(effect.message()));
        return isSymptom ? 1 : explanation.clues.weightOf(effect.content());
    }

    /** Fills lines with whole changes, and counts those for which there is no room. Only a very long one is cut. */
    private List<String> wrapped(String prefix, List<String> changes, int linesMax) {
        var lines = new ArrayList<String>();
        var left = new ArrayList<>(changes);
        while (!left.isEmpty() && lines.size() < linesMax) {
            var line = new StringBuilder(INDENT + (lines.isEmpty() ? prefix : "") + left.removeFirst());
            for (var next = left.iterator(); next.hasNext(); ) {
                var addition = "; " + next.next();
                if (line.length() + addition.length() <= width) {
                    line.append(addition);
                    next.remove();
                }
            }
            boolean isCut = !left.isEmpty() && lines.size() == linesMax - 1;
            lines.add(Text.abridged(line, width) + (isCut ? "; " + left.size() + " more" : ""));
        }
        return lines;
    }

    private String mark(Step step) {
        if (explanation.symptoms.steps().contains(step)) {
            return "►";
        }
        return explanation.noReturn.point().filter(step::equals).isPresent() ? "◆" : " ";
    }

    private String event(Step step) {
        if (step.kind != Step.Kind.FAULT) {
            return step.node + ": " + (hasRoles ? title(step) : step.title());
        }
        boolean hasEnded = step.untilNanos > step.atNanos && step.untilNanos <= end.atNanos;
        var until = hasEnded ? ", until " + Text.seconds(step.untilNanos) : "";
        return "fault: " + (hasRoles ? Text.abridged(step.label, WIDTH - until.length()) : step.label) + until;
    }

    /** Describes the event of a step, with the request that a timer or an error is about. */
    private static String title(Step step) {
        var message = step.received;
        if (message != null) {
            var request = step.hasFailedRequest || message.body.isEmpty() ? message.request : null;
            return Text.abridged(message.content(), CHANGE_WIDTH) + " from " + message.src
                    + (request == null ? "" : " for " + request.summary());
        }
        var setter = step.trigger;
        if (setter == null || step.timerSetAt.isEmpty()) {
            return step.label;
        }
        var delay = Text.duration(step.atNanos - setter.atNanos);
        return setter.defers()
                ? title(setter) + ", after a timer of " + delay
                : step.label.replace(" lambda", "") + ", set " + delay + " ago";
    }

    /** Returns the most telling effects in their order. Those of one line of code, such as a broadcast, are grouped. */
    private List<List<Effect>> effects(Step step, List<Effect> effects, int groupsMax) {
        var groups = new LinkedHashMap<Object, List<Effect>>();
        for (var effect : effects) {
            // Gyre's own messages say less than the fields that show its state.
            boolean isInternal = effect.message() != null
                    && !effect.message().isToClient()
                    && effect.stack().isEmpty()
                    && (hasRoles ? !effect.message().isOfApplication : !step.changes.isEmpty());
            if (priority(effect) > 0 && !isInternal) {
                Object key = switch (effect.kind()) {
                    case SEND, CALL, QUERY, CALLBACK -> List.of(effect.type(), effect.stack());
                    default -> effect.kind();
                };
                groups.computeIfAbsent(key, absent -> new ArrayList<>()).add(effect);
            }
        }
        groups.values().forEach(group -> group.sort(Comparator.comparingDouble(effect -> -weight(effect))));
        var shown = groups.values().stream()
                .sorted(Comparator.comparingDouble(group -> -priority(group.getFirst()) - weight(group.getFirst())))
                .limit(groupsMax)
                .toList();
        return groups.values().stream().filter(shown::contains).toList();
    }

    private int priority(Effect effect) {
        return switch (effect.kind()) {
            case FAILURE -> 5;
            case SEND -> effect.message() != null && effect.message().isToClient() ? 4 : 3;
            case CALL, QUERY -> hasRoles ? 3 : 2;
            case WRITE, CALLBACK -> 2;
            case LOG, SIGNAL -> 1;
            case SYNC, TIMER -> 0;
        };
    }

    private String describe(List<Effect> group) {
        var effect = group.getFirst();
        var places = places(effect);
        if (effect.message() == null) {
            var more = group.size() > 1 ? " (and " + (group.size() - 1) + " more)" : "";
            return fitted(INDENT + (effect.kind() == Effect.Kind.LOG ? "logs: " : "") + effect.text(), more + places);
        }
        var alike = group.stream()
                .filter(each -> !hasRoles || each.content().equals(effect.content()))
                .toList();
        var more = group.size() > alike.size() ? " (and " + (group.size() - alike.size()) + " more)" : "";
        var receivers = alike.stream()
                .flatMap(each -> Stream.ofNullable(each.message()))
                .sorted(Comparator.comparing(message -> !message.isMissingAt(end)))
                .map(message -> message.dest + fate(message))
                .distinct()
                .collect(Collectors.joining(", "));
        return fitted(
                INDENT + "sends "
                        + (hasRoles ? effect.content() : effect.message().summary()),
                " to " + Text.abridged(receivers, WIDTH / 3) + more + places);
    }

    private String fate(Transmission message) {
        if (!message.isMissingAt(end) || end.equals(message.sender)) {
            return "";
        }
        return message.deliveries.isEmpty() && message.loss != null ? " (lost)" : " (late)";
    }

    private static String places(Effect effect) {
        if (effect.madeAt().isEmpty()) {
            return effect.stack().isEmpty() ? "" : "  at " + places(effect.stack(), FRAMES_MAX);
        }
        var made = effect.madeAt().getFirst();
        var sent = places(effect.stack(), FRAMES_MAX - 1);
        var file = made.file() + ":";
        return "  made at " + made.place() + ", sent at "
                + (sent.startsWith(file) ? sent.substring(file.length()) : sent);
    }

    /** Returns the innermost lines, such as {@code Log.java:12 < Node.java:80 < 41}. */
    private static String places(List<SourceLine> stack, int framesMax) {
        var places = new StringBuilder();
        for (int i = 0; i < Math.min(stack.size(), framesMax); i++) {
            var frame = stack.get(i);
            boolean isSameFile = i > 0 && frame.file().equals(stack.get(i - 1).file());
            places.append(i == 0 ? "" : " < ").append(isSameFile ? String.valueOf(frame.line()) : frame.place());
        }
        return places.toString();
    }

    private String fitted(String start, String rest) {
        return Text.abridged(start, Math.max(hasRoles ? width * 2 / 3 : width / 3, width - rest.length())) + rest;
    }
}
