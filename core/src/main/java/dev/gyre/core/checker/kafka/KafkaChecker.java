package dev.gyre.core.checker.kafka;

import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.kafka.KafkaAnomalyCollector.Doubt;
import dev.gyre.core.history.Operation;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/**
 * A checker for Kafka-style logs. It verifies that every acknowledged message is polled, that each message has exactly
 * one offset, and that clients poll messages in order without skipping any. {@link KafkaAnomaly} lists the violations.
 *
 * <pre>{@code
 * // Message 42 is sent to the log "k" and stored at offset 0, where a poll finds it.
 * var send = new KafkaRequest.Send("k", 42);
 * var polled = new KafkaReply.Polled(new TreeMap<>(Map.of("k", List.of(new LogEntry(0, 42)))));
 * List<Operation<KafkaRequest, KafkaReply>> history = List.of(
 *         new Operation<>(0, 0, send, 0, new Outcome.Ok<>(new KafkaReply.Sent(0)), 10),
 *         new Operation<>(1, 1, new KafkaRequest.Poll(), 20, new Outcome.Ok<>(polled), 30));
 *
 * CheckResult result = new KafkaChecker().check(history); // VALID
 * }</pre>
 *
 * <p>Messages must be unique per key. The checker reconstructs each log from the acknowledged sends and the polls. It
 * does not require recency: a poll need not return the latest messages. A poll that specifies an offset must start
 * there. Otherwise it must continue where its process stopped, unless an {@link KafkaRequest.Assign} removed the key in
 * between.
 *
 * <p>End a test by polling every log to its end. Otherwise the remaining messages are reported as
 * {@link KafkaAnomaly#UNSEEN}.
 *
 * <p>Instances are immutable and thread-safe.
 */
public final class KafkaChecker {
    /**
     * The anomalies that are allowed by default: {@code int-send-skip} and the {@code G0} cycles. As in Jepsen's Kafka
     * workload, the sends of different transactions are not isolated and may interleave.
     */
    public static final Set<KafkaAnomaly> ALLOWED_DEFAULT = Collections.unmodifiableSet(
            EnumSet.of(KafkaAnomaly.INT_SEND_SKIP, KafkaAnomaly.G0, KafkaAnomaly.G0_PROCESS, KafkaAnomaly.G0_REALTIME));

    /**
     * The default limit on the dependencies in the cycle search, which takes about 300 MB. Each polled message is one
     * dependency.
     */
    public static final int DEPENDENCIES_MAX_DEFAULT = 8_000_000;

    private final Set<KafkaAnomaly> allowed;
    private final int dependenciesMax;

    /** Creates a checker with {@link #ALLOWED_DEFAULT} and {@link #DEPENDENCIES_MAX_DEFAULT}. */
    public KafkaChecker() {
        this(ALLOWED_DEFAULT, DEPENDENCIES_MAX_DEFAULT);
    }

    /**
     * Creates a checker. If a history exceeds {@code dependenciesMax} and no forbidden anomaly is found, the verdict is
     * unknown.
     *
     * @param allowed the anomalies that are reported but do not make a history invalid
     * @param dependenciesMax the maximum number of dependencies, roughly one per polled message, in the cycle search
     * @throws IllegalArgumentException if {@code dependenciesMax} is less than 1
     */
    public KafkaChecker(Set<KafkaAnomaly> allowed, int dependenciesMax) {
        if (dependenciesMax < 1) {
            throw new IllegalArgumentException("dependenciesMax must be at least 1, but was " + dependenciesMax);
        }
        this.dependenciesMax = dependenciesMax;
        this.allowed = EnumSet.noneOf(KafkaAnomaly.class);
        this.allowed.addAll(allowed);
    }

    /**
     * Checks a history. The verdict is unknown if a message is sent to the same key twice, or if no send or poll
     * succeeded.
     *
     * @param history the operations, in order of invocation
     * @return the result. Its details are {@code bad-error-types} (the forbidden anomalies found), {@code error-types}
     *     (all anomalies found), an entry per anomaly with its {@code count} and first 16 {@code errs}, and
     *     {@code key-count}, {@code acknowledged-count}, {@code known-count} and {@code poll-count}. They are empty if
     *     a message was sent twice.
     */
    public CheckResult check(List<Operation<KafkaRequest, KafkaReply>> history) {
        var findings = new KafkaAnomalyCollector();
        var taken = new KafkaHistory(history, findings);
        SequencedMap<String, Object> seen = new LinkedHashMap<>();
        if (taken.repeated().isPresent()) {
            String sentence = "The history cannot be checked: "
                    + taken.repeated().get() + ", so a poll cannot be matched to its send.";
            return CheckResult.unknown("ambiguous-history", sentence, seen);
        }
        var logs = taken.logs().values();
        logs.forEach(log -> log.findAnomalies(findings));
        new ClientOffsetCheck(taken, findings).run();
        var cycles = new KafkaCycles(taken, findings, dependenciesMax);
        cycles.run();
        int acknowledged =
                logs.stream().mapToInt(ObservedKafkaLog::acknowledged).sum();
        seen.put("key-count", logs.size());
        seen.put("acknowledged-count", acknowledged);
        seen.put("known-count", logs.stream().mapToInt(ObservedKafkaLog::size).sum());
        seen.put("poll-count", taken.polls());
        Optional<Doubt> open = Optional.empty();
        if (cycles.full()) {
            open = Optional.of(new Doubt(
                    "budget-exceeded",
                    "Gave up: more messages were polled than the budget of " + dependenciesMax
                            + " allows, and those examined show no forbidden anomaly."));
        } else if (acknowledged + taken.polls() == 0) {
            open = Optional.of(
                    new Doubt("nothing-observed", "No send or poll succeeded, so the history cannot be checked."));
        }
        return findings.verdict(allowedIn(history), seen, open);
    }

    private Set<KafkaAnomaly> allowedIn(List<Operation<KafkaRequest, KafkaReply>> history) {
        var all = EnumSet.noneOf(KafkaAnomaly.class);
        all.addAll(allowed);
        if (history.stream().anyMatch(operation -> operation.input() instanceof KafkaRequest.Subscribe)) {
            all.add(KafkaAnomaly.POLL_SKIP);
            all.add(KafkaAnomaly.NONMONOTONIC_POLL);
        }
        return all;
    }
}
