package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.history.Operation;
import dev.gyre.core.search.World;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Session.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The {@code txn-list-append} and {@code txn-rw-register} workloads. A transaction has up to {@code --max-txn-length}
 * micro-operations, half reads and half writes, on the keys of a {@link KeyPool}. A node replies with the same
 * micro-operations in order, with the values of the reads filled in.
 *
 * <p>Keys are integers on the wire. A read-only transaction without a definite reply counts as failed. At the end,
 * {@link FinalTxnReads} reads the keys at every node, and the replicas must have converged.
 */
final class TxnWorkload<M> implements WorkloadSpec<Transaction<M>, List<M>> {
    private static final String READ = "r";
    private static final ReplySchema TXN_OK = ReplySchema.of("txn_ok", "txn", ReplySchema.Kind.TRANSACTION);

    private final TxnDialect<M> dialect;
    private final World.Keys keys;
    private final FinalTxnReads<M> finalReads;

    TxnWorkload(TxnDialect<M> dialect, Workloads.Settings settings) {
        this.dialect = dialect;
        this.keys = settings.keys();
        this.finalReads = new FinalTxnReads<>(dialect, settings);
    }

    @Override
    public Generator<Transaction<M>> generator(RandomGenerator random) {
        var pool = new KeyPool(random, keys);
        return worker -> {
            int length = random.nextInt(1, keys.txnLengthMax() + 1);
            var parts = new ArrayList<M>(length);
            for (int i = 0; i < length; i++) {
                parts.add(random.nextBoolean() ? dialect.read(Long.toString(pool.key())) : write(pool.write()));
            }
            return Optional.of(new Transaction<>(List.copyOf(parts), false));
        };
    }

    private M write(KeyPool.KeyWrite write) {
        return dialect.write(Long.toString(write.key()), write.value());
    }

    @Override
    public Optional<Generator<Transaction<M>>> finalGenerator() {
        return Optional.of(finalReads);
    }

    @Override
    public void ended(int worker, Transaction<M> transaction, Outcome<List<M>> outcome) {
        finalReads.note(transaction); // replayed operations bypass the generator
    }

    @Override
    public Session<Transaction<M>, List<M>> session() {
        return transaction -> Step.call(Json.body("txn").set("txn", inputValue(transaction)), TXN_OK, this::answer);
    }

    /** Parses a reply. Whether it matches the request is for the checker to decide. */
    private List<M> answer(ObjectNode reply) throws MalformedReply {
        var parts = new ArrayList<M>();
        for (var part : reply.required("txn")) {
            // A string keeps its quotes, so that "3" differs from 3: a node must repeat the key exactly.
            parts.add(part(part, part.get(1).toString()));
        }
        return List.copyOf(parts);
    }

    private M part(JsonNode part, String key) throws MalformedReply {
        String function = part.get(0).textValue();
        if (function.equals(READ)) {
            return dialect.answered(key, part.get(2));
        }
        if (function.equals(dialect.writeFunction()) && ReplySchema.Kind.INTEGER.accepts(part.get(2))) {
            return dialect.write(key, part.get(2).longValue());
        }
        throw new MalformedReply("the operation " + part + " is invalid; expected [\"r\", key, value read] or [\""
                + dialect.writeFunction() + "\", key, integer]");
    }

    @Override
    public String function(Transaction<M> transaction) {
        return "txn";
    }

    @Override
    public boolean readOnly(Transaction<M> transaction) {
        return transaction.parts().stream().allMatch(dialect::isRead);
    }

    @Override
    public JsonNode inputValue(Transaction<M> transaction) {
        return value(transaction.parts());
    }

    @Override
    public ObjectNode inputDetails(Transaction<M> transaction) {
        return FinalMark.details(transaction.isFinal());
    }

    private JsonNode value(List<M> parts) {
        var array = array();
        for (var part : parts) {
            array.addArray()
                    .add(dialect.isRead(part) ? READ : dialect.writeFunction())
                    .add(key(part))
                    .add(dialect.value(part));
        }
        return array;
    }

    /** Returns a key as JSON. Generated keys are numbers, but a reply may contain anything. */
    private JsonNode key(M part) {
        String key = dialect.key(part);
        try {
            return JsonNodeFactory.instance.numberNode(Long.parseLong(key));
        } catch (NumberFormatException e) {
            return JsonNodeFactory.instance.textNode(key);
        }
    }

    private static ArrayNode array() {
        return JsonNodeFactory.instance.arrayNode();
    }

    @Override
    public JsonNode outputValue(Transaction<M> transaction, List<M> answer) {
        return value(answer);
    }

    @Override
    public Transaction<M> readInput(StoredHistoryEvent invocation) throws MalformedReply {
        return new Transaction<>(parts(invocation), FinalMark.isIn(invocation.details()));
    }

    @Override
    public List<M> readOutput(Transaction<M> input, StoredHistoryEvent answer) throws MalformedReply {
        return parts(answer);
    }

    private List<M> parts(StoredHistoryEvent recorded) throws MalformedReply {
        if (!ReplySchema.Kind.TRANSACTION.accepts(recorded.value())) {
            throw recorded.wrong("an array of operations [function, key, value]");
        }
        var parts = new ArrayList<M>();
        for (var part : recorded.value()) {
            // A key that is no number was text before it was written.
            var key = part.get(1);
            parts.add(part(part, key.isTextual() ? key.textValue() : key.toString()));
        }
        return List.copyOf(parts);
    }

    @Override
    public CheckResult check(List<Operation<Transaction<M>, List<M>>> history) {
        var transactions = history.stream()
                .map(it -> CheckerOperationMapper.with(it, it.input().parts(), it.outcome()))
                .toList();
        var result = dialect.check(transactions, FinalMark.byIndex(history, Transaction::isFinal));
        // The weak models allow every read to be stale, so a node that stores nothing violates none of them.
        boolean sawNoWrite = result.details().get("wr-count") instanceof Number count && count.longValue() == 0;
        if (result.validity() == Validity.VALID && sawNoWrite) {
            return CheckResult.unknown(
                    "no-dependencies",
                    "No transaction read a value that another one wrote, so it is unknown whether the nodes store"
                            + " anything.",
                    result.details());
        }
        return result;
    }
}
