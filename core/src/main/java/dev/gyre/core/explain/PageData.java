package dev.gyre.core.explain;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.codec.Json;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts an explanation to the JSON that {@code run.js} reads. To keep long runs small, steps and messages are
 * arrays, and they refer to texts and stacks by their positions in a table. An absent reference is -1.
 */
final class PageData {
    private static final int LINES_BEFORE = 6;
    private static final int LINES_AFTER = 2;

    private final Explanation explanation;
    private final Map<String, Integer> texts = new LinkedHashMap<>();
    private final Map<List<SourceLine>, Integer> stacks = new LinkedHashMap<>();
    private final Map<Transmission, Integer> messages = new LinkedHashMap<>();

    private PageData(Explanation explanation) {
        this.explanation = explanation;
    }

    static ObjectNode of(Explanation explanation) {
        return new PageData(explanation).toJson();
    }

    private ObjectNode toJson() {
        var json = Json.MAPPER
                .createObjectNode()
                .put("first", explanation.run.steps.getFirst().number)
                .put("count", explanation.run.count())
                .put("failure", explanation.failure.number)
                .put("isExact", explanation.symptoms.isExact() && !explanation.symptoms.isOpen())
                .put("noReturn", number(explanation.noReturn.point().orElse(null)))
                .put("noReturnText", explanation.noReturn.describe().orElse(""));
        fill(
                json.putArray("picks"),
                explanation.picks,
                (row, pick) -> row.add(pick.step().number).add(pick.why()));
        fill(json.putArray("steps"), explanation.run.steps, this::writeStep);
        fill(json.putArray("messages"), messages.keySet(), this::writeMessage);
        fill(json.putArray("stacks"), stacks.keySet(), (row, stack) -> fill(row, stack, this::writeFrame));
        texts.keySet().forEach(json.putArray("texts")::add);
        return json;
    }

    private void writeStep(ArrayNode row, Step step) {
        row.add(micros(step.atNanos))
                .add(text(step.node))
                .add(name(step.kind))
                .add(text(step.label))
                .add(position(messages, step.received))
                .add(number(step.trigger))
                .add(explanation.past.get(step.number) ? 1 : 0)
                .add(explanation.habits.isRoutine(step) ? 1 : 0)
                .add(micros(step.untilNanos));
        var changes = new LinkedHashSet<>(explanation.changes(step));
        row.add(changes.isEmpty() ? step.changes.size() : changes.size()); // the rest only keep the state complete
        changes.addAll(step.changes);
        fill(
                row.addArray(),
                changes,
                (cells, change) -> cells.add(text(change.path()))
                        .add(text(change.before()))
                        .add(text(change.after())));
        fill(
                row.addArray(),
                step.effects,
                (cells, effect) -> cells.add(name(effect.kind()))
                        .add(text(effect.text()))
                        .add(position(stacks, effect.stack()))
                        .add(position(messages, effect.message()))
                        .add(position(stacks, effect.madeAt())));
        var unsynced = row.addArray();
        step.unsynced.forEach(writer -> unsynced.add(writer.number));
    }

    private void writeMessage(ArrayNode row, Transmission message) {
        row.add(micros(message.sentNanos))
                .add(text(message.src))
                .add(text(message.dest))
                .add(text(message.type))
                .add(text(message.body))
                .add(text(message.loss))
                .add(Long.toString(message.id))
                .add(Long.toString(message.inReplyTo));
        message.keys.forEach(row.addArray()::add);
    }

    private void writeFrame(ArrayNode row, SourceLine frame) {
        var file = explanation.run.sources.fileOf(frame);
        int first = Math.max(1, frame.line() - LINES_BEFORE);
        row.add(frame.place()).add(frame.method()).add(frame.line()).add(first);
        var excerpt = row.addArray();
        for (int line = first; frame.line() > 0 && line <= Math.min(file.size(), frame.line() + LINES_AFTER); line++) {
            excerpt.add(text(file.get(line - 1)));
        }
    }

    private static <T> void fill(ArrayNode table, Collection<T> items, BiConsumer<ArrayNode, T> writer) {
        items.forEach(item -> writer.accept(table.addArray(), item));
    }

    private int name(Enum<?> kind) {
        return text(kind.name().toLowerCase(Locale.ROOT));
    }

    private int text(@Nullable String text) {
        return position(texts, text);
    }

    private static <T> int position(Map<T, Integer> table, @Nullable T item) {
        return item == null ? -1 : table.computeIfAbsent(item, absent -> table.size());
    }

    private static int number(@Nullable Step step) {
        return step == null ? -1 : step.number;
    }

    private static long micros(long nanos) {
        return nanos == Long.MAX_VALUE ? -1 : nanos / 1000;
    }
}
