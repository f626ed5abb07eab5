package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Linearizability;
import dev.gyre.core.checker.MutexModel;
import dev.gyre.core.checker.MutexModel.Acquire;
import dev.gyre.core.checker.MutexModel.Done;
import dev.gyre.core.checker.MutexModel.Input;
import dev.gyre.core.checker.MutexModel.Release;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Session.Step;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The {@code lin-mutex} workload, which is not in Maelstrom: a single lock with at most one holder.
 *
 * <pre>
 * {"type": "acquire", "holder": 3}  →  {"type": "acquire_ok"}
 * {"type": "release", "holder": 3}  →  {"type": "release_ok"}
 * </pre>
 *
 * <p>A node replies immediately instead of queueing requests. It returns error 22 (precondition-failed) for an acquire
 * of a held lock, even by its holder, and for a release by anyone but the holder. A client that does not know whether
 * it holds the lock releases it; error 22 then means that it did not. These errors must be linearizable too.
 *
 * <p>Holders are worker indexes rather than logical processes, so that a lock can be released after its process has
 * ended. Each worker alternates between acquire and release, whether or not it got the lock. That tests that a release
 * without the lock is refused, and frees a lock taken by a delayed acquire. Only a release with an unknown outcome is
 * retried.
 */
final class LinMutexWorkload implements WorkloadSpec<Input, Done> {
    private static final ReplySchema ACQUIRE_OK = ReplySchema.of("acquire_ok");
    private static final ReplySchema RELEASE_OK = ReplySchema.of("release_ok");

    /** Workers that release next. */
    private final BitSet releasing = new BitSet();

    @Override
    public Generator<Input> generator(RandomGenerator random) {
        return worker -> Optional.of(releasing.get(worker) ? new Release(worker) : new Acquire(worker));
    }

    @Override
    public void ended(int worker, Input input, Outcome<Done> outcome) {
        releasing.set(worker, input instanceof Acquire || outcome instanceof Outcome.Unknown);
    }

    @Override
    public Session<Input, Done> session() {
        return input -> Step.call(
                Json.body(function(input)).set("holder", inputValue(input)),
                input instanceof Acquire ? ACQUIRE_OK : RELEASE_OK,
                reply -> new Done());
    }

    @Override
    public boolean isServed(Outcome<Done> outcome) {
        return RecoveryCheck.isServed(outcome);
    }

    @Override
    public String function(Input input) {
        return input instanceof Acquire ? "acquire" : "release";
    }

    @Override
    public JsonNode inputValue(Input input) {
        return JsonNodeFactory.instance.numberNode(
                switch (input) {
                    case Acquire(long holder) -> holder;
                    case Release(long holder) -> holder;
                });
    }

    @Override
    public JsonNode outputValue(Input input, Done output) {
        return inputValue(input);
    }

    @Override
    public Input readInput(StoredHistoryEvent invocation) throws MalformedReply {
        return switch (invocation.function()) {
            case "acquire" -> new Acquire(invocation.number());
            case "release" -> new Release(invocation.number());
            default -> throw invocation.unknownFunction("lin-mutex");
        };
    }

    @Override
    public Done readOutput(Input input, StoredHistoryEvent answer) {
        return new Done();
    }

    @Override
    public CheckResult check(List<Operation<Input, Done>> history) {
        return Linearizability.check(MutexModel.checkingErrors(), history);
    }
}
