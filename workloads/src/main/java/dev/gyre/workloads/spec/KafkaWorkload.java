package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.checker.kafka.CommittedOffsetChecker;
import dev.gyre.core.checker.kafka.KafkaChecker;
import dev.gyre.core.checker.kafka.KafkaReply;
import dev.gyre.core.checker.kafka.KafkaRequest;
import dev.gyre.core.history.Operation;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * {@code kafka}: logs that clients send to and poll. {@link KafkaGenerator} chooses the operations, {@link KafkaSession} is a client, and
 * {@link KafkaFinalPolls} ends the run. On the wire, keys are strings and messages are integers.
 */
final class KafkaWorkload implements WorkloadSpec<KafkaAction, AnsweredKafkaRequest> {
    /** The history field that holds the offsets from which a poll read. */
    static final String OFFSETS = "offsets";
    /** The history field that holds the committed offsets that an assign listed. */
    static final String COMMITTED = "committed";

    /** The history field that marks an assignment after which polls may start anywhere. */
    static final String SEEK_TO_BEGINNING = "seek-to-beginning?";

    private final Workloads.Settings settings;
    private final KafkaHighestOffsets logs = new KafkaHighestOffsets();
    private final BitSet assigned = new BitSet();
    private final KafkaFinalPolls finalPolls = new KafkaFinalPolls(logs);

    KafkaWorkload(Workloads.Settings settings) {
        this.settings = settings;
    }

    @Override
    public Generator<KafkaAction> generator(RandomGenerator random) {
        return new KafkaGenerator(random, settings, logs, assigned);
    }

    @Override
    public Optional<Generator<KafkaAction>> finalGenerator() {
        return Optional.of(finalPolls);
    }

    /** Returns only sends. A poll would succeed without a request, because a new client has no keys. */
    @Override
    public Generator<KafkaAction> probeGenerator(RandomGenerator random) {
        return worker ->
                Optional.of(new KafkaAction(new KafkaRequest.Send("0", random.nextInt(Integer.MAX_VALUE)), false));
    }

    @Override
    public Session<KafkaAction, AnsweredKafkaRequest> session() {
        return new KafkaSession();
    }

    @Override
    public boolean breaksClient(KafkaAction action) {
        return action.newClient();
    }

    @Override
    public void ended(int worker, KafkaAction action, Outcome<AnsweredKafkaRequest> outcome) {
        boolean served = outcome instanceof Outcome.Ok;
        if (outcome instanceof Outcome.Unknown || (action.newClient() && !served)) {
            assigned.clear(worker);
        } else if (served && action.request() instanceof KafkaRequest.Assign) {
            assigned.set(worker);
        }
        if (outcome instanceof Outcome.Ok<AnsweredKafkaRequest>(var answer)) {
            logs.note(answer);
        }
        finalPolls.ended(worker, outcome);
    }

    @Override
    public String function(KafkaAction action) {
        return switch (action.request()) {
            case KafkaRequest.Send send -> "send";
            case KafkaRequest.Assign assign -> "assign";
            case KafkaRequest.Poll poll -> "poll";
            case KafkaRequest other -> throw new IllegalArgumentException("kafka clients do not support " + other);
        };
    }

    /** A poll commits offsets, so a client is replaced when the outcome of its poll is unknown, as in Maelstrom. */
    @Override
    public boolean readOnly(KafkaAction action) {
        return false;
    }

    /** As in Maelstrom: {@code [["send", k, m]]}, {@code [["poll"]]}, or the keys that are assigned. */
    @Override
    public JsonNode inputValue(KafkaAction action) {
        return switch (action.request()) {
            case KafkaRequest.Send(var key, long message) ->
                nested(array().add("send").add(key).add(message));
            case KafkaRequest.Assign(var keys, boolean anew) -> {
                var array = array();
                keys.forEach(array::add);
                yield array;
            }
            default -> nested(array().add("poll"));
        };
    }

    /** As in Maelstrom: {@code [["send", k, [offset, m]]]}, or {@code [["poll", {k: [[offset, m], …]}]]}. */
    @Override
    public JsonNode outputValue(KafkaAction action, AnsweredKafkaRequest answer) {
        if (answer.asked() instanceof KafkaRequest.Send(var key, long message)
                && answer.reply() instanceof KafkaReply.Sent(long offset)) {
            return nested(array().add("send").add(key).add(array().add(offset).add(message)));
        }
        if (!(answer.reply() instanceof KafkaReply.Polled(var entries))) {
            return inputValue(action);
        }
        var logsShown = JsonNodeFactory.instance.objectNode();
        entries.forEach((key, list) -> {
            var pairs = logsShown.putArray(key);
            list.forEach(entry -> pairs.addArray().add(entry.offset()).add(entry.message()));
        });
        return nested(array().add("poll").add(logsShown));
    }

    private static ArrayNode array() {
        return JsonNodeFactory.instance.arrayNode();
    }

    private static ArrayNode nested(ArrayNode operation) {
        return array().add(operation);
    }

    @Override
    public ObjectNode inputDetails(KafkaAction action) {
        var details = FinalMark.details(action.isFinal());
        if (action.request() instanceof KafkaRequest.Poll(var offsets) && !offsets.isEmpty()) {
            offsets.forEach(details.putObject(OFFSETS)::put);
        } else if (action.request() instanceof KafkaRequest.Assign(var keys, boolean anew) && anew) {
            details.put(SEEK_TO_BEGINNING, true);
        }
        return details;
    }

    /** Records the offsets from which a poll read, which only the client knows, and those that an assign listed. */
    @Override
    public ObjectNode outputDetails(AnsweredKafkaRequest answer) {
        var details = inputDetails(new KafkaAction(answer.asked(), false));
        if (answer.reply() instanceof KafkaReply.Committed(var offsets)) {
            offsets.forEach(details.putObject(COMMITTED)::put);
        }
        return details;
    }

    @Override
    public KafkaAction readInput(StoredHistoryEvent invocation) throws MalformedReply {
        return new KafkaAction(KafkaHistoryParser.request(invocation), false, FinalMark.isIn(invocation.details()));
    }

    @Override
    public AnsweredKafkaRequest readOutput(KafkaAction action, StoredHistoryEvent answer) throws MalformedReply {
        return KafkaHistoryParser.answer(action.request(), answer);
    }

    @Override
    public CheckResult check(List<Operation<KafkaAction, AnsweredKafkaRequest>> history) {
        var messages = new KafkaChecker()
                .check(history.stream().map(KafkaWorkload::judged).toList());
        var commits = CommittedOffsetChecker.check(
                KafkaCommits.of(history), FinalMark.byIndex(history, KafkaAction::isFinal));
        var details = new LinkedHashMap<>(messages.details());
        commits.details().forEach(details::putIfAbsent); // keeps the kind of a violation in the messages
        var stalled = KafkaStalledPolls.find(history);
        stalled.ifPresent(sentence -> details.put("stalled-poll", sentence));
        if (messages.validity() == Validity.INVALID || (stalled.isEmpty() && commits.validity() == Validity.VALID)) {
            return new CheckResult(messages.validity(), messages.sentence(), details);
        }
        String note = messages.validity() == Validity.VALID
                ? " Maelstrom does not check this, and would accept the history."
                : " Maelstrom does not check this.";
        return CheckResult.invalid(
                stalled.isPresent() ? "stalled-poll" : commits.kind().orElseThrow(),
                stalled.orElse(commits.sentence()) + note,
                details);
    }

    /** Converts an operation for the checker, adding to a successful poll the offsets from which it read. */
    private static Operation<KafkaRequest, KafkaReply> judged(Operation<KafkaAction, AnsweredKafkaRequest> operation) {
        var asked = operation.outcome() instanceof Outcome.Ok<AnsweredKafkaRequest>(var answer)
                ? answer.asked()
                : operation.input().request();
        Outcome<KafkaReply> outcome = operation
                .outcome()
                .map(answer -> asked instanceof KafkaRequest.Assign ? new KafkaReply.Done() : answer.reply());
        return CheckerOperationMapper.with(operation, asked, outcome);
    }
}
