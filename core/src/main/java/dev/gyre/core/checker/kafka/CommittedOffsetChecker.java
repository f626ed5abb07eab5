package dev.gyre.core.checker.kafka;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.checker.internal.FinalReads;
import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A checker for the committed offsets of Kafka-style logs. It compares the replies to {@link KafkaRequest.ListCommitted}
 * with the {@link KafkaRequest.Commit} requests, and ignores all other operations, which {@link KafkaChecker} checks.
 *
 * <ul>
 *   <li>No list may return a higher offset than any client has tried to commit by then ({@code uncommitted-offset}),
 *       because a consumer that resumes there would skip messages. Failed commits do not count. Offsets up to 0 are
 *       always allowed, because many nodes return 0 or -1 for a key without a commit.
 *   <li>A final list must reflect the commits that were acknowledged before the first final list began
 *       ({@code lost-commit}). A node may keep either the highest or the latest commit of a key, so the list must
 *       return at least the lowest offset that may have been committed last.
 * </ul>
 *
 * <p>Other lists may lag behind, because a consumer that resumes too early only processes messages again.
 *
 * @since 0.3.0
 */
public final class CommittedOffsetChecker {
    /** The maximum number of violations listed in the details. */
    private static final int LISTED_MAX = 16;

    /** The part of a commit that concerns one key. */
    private record Commit(Operation<?, ?> operation, long offset) {}

    private record Violation(String kind, String text) {
        String sentence() {
            return text + " (" + kind + ").";
        }
    }

    private final Map<String, List<Commit>> commits = new HashMap<>();
    private final FinalReads<KafkaRequest, KafkaReply> finalLists;
    private final List<Violation> violations = new ArrayList<>();

    private CommittedOffsetChecker(FinalReads<KafkaRequest, KafkaReply> finalLists) {
        this.finalLists = finalLists;
    }

    /**
     * Checks a history. A history without lists is valid.
     *
     * @param history the operations, in order of invocation
     * @param isFinal selects the lists that were requested after the faults were healed and the nodes had time to
     *     converge
     * @return the result. Its details are {@code list-count}, {@code offset-errors} (the first 16 violations) and
     *     {@code offset-error-count}.
     */
    public static CheckResult check(
            List<Operation<KafkaRequest, KafkaReply>> history,
            Predicate<? super Operation<KafkaRequest, KafkaReply>> isFinal) {
        var checker = new CommittedOffsetChecker(FinalReads.of(history, isFinal));
        history.forEach(checker::noteCommit);
        int lists = 0;
        for (var operation : history) {
            if (operation.input() instanceof KafkaRequest.ListCommitted(var keys)
                    && operation.outcome() instanceof Outcome.Ok<KafkaReply>(KafkaReply.Committed(var offsets))) {
                lists++;
                keys.forEach(key -> checker.checkKey(operation, key, offsets.get(key), isFinal.test(operation)));
            }
        }
        return checker.result(lists);
    }

    private void noteCommit(Operation<KafkaRequest, KafkaReply> operation) {
        if (operation.input() instanceof KafkaRequest.Commit(var offsets)
                && (operation.isOk() || operation.isUnknown())) {
            offsets.forEach((key, offset) ->
                    commits.computeIfAbsent(key, first -> new ArrayList<>()).add(new Commit(operation, offset)));
        }
    }

    private void checkKey(Operation<?, ?> list, String key, @Nullable Long listed, boolean isFinal) {
        var begun = commits.getOrDefault(key, List.of()).stream()
                .filter(commit -> commit.operation.invokedNanos() <= list.completedNanos())
                .toList();
        if (listed != null && listed > 0 && begun.stream().allMatch(commit -> commit.offset < listed)) {
            violations.add(new Violation(
                    "uncommitted-offset",
                    "A list of committed offsets " + ReportPhrases.where(list) + " returned offset " + listed
                            + " for key " + key + ", but no client had committed that offset or a higher one"));
        } else if (isFinal) {
            checkFinal(list, key, listed, begun);
        }
    }

    private void checkFinal(Operation<?, ?> list, String key, @Nullable Long listed, List<Commit> begun) {
        var latest = begun.stream()
                .filter(commit -> finalLists.mustReflect(commit.operation))
                .max(Comparator.comparingLong(commit -> commit.operation.invokedNanos()))
                .orElse(null);
        if (latest == null) {
            return;
        }
        // Any commit that had not been acknowledged when the latest one began may have overwritten it.
        boolean isExplained = listed != null
                && begun.stream()
                        .filter(commit -> commit.operation.isUnknown()
                                || commit.operation.completedNanos() >= latest.operation.invokedNanos())
                        .anyMatch(commit -> commit.offset <= listed);
        if (!isExplained) {
            violations.add(new Violation(
                    "lost-commit",
                    "A final list of committed offsets " + ReportPhrases.where(list) + " returned "
                            + (listed == null ? "no offset" : "offset " + listed) + " for key " + key
                            + ", although the commit of offset " + latest.offset + " was acknowledged "
                            + ReportPhrases.where(latest.operation)));
        }
    }

    private CheckResult result(int lists) {
        var details = new LinkedHashMap<String, Object>();
        details.put("list-count", lists);
        details.put(
                "offset-errors",
                violations.stream().limit(LISTED_MAX).map(Violation::sentence).toList());
        details.put("offset-error-count", violations.size());
        if (!violations.isEmpty()) {
            return CheckResult.invalid(
                    violations.getFirst().kind, violations.getFirst().sentence(), details);
        }
        String sentence =
                ReportPhrases.count(lists, "list of offsets agrees", "lists of offsets agree") + " with the commits.";
        return new CheckResult(Validity.VALID, sentence, details);
    }
}
