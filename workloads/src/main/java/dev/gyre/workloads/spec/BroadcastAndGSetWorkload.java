package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.SetFullChecker;
import dev.gyre.core.checker.SetInput;
import dev.gyre.core.checker.SetOutput;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Session.Step;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The {@code broadcast} and {@code g-set} workloads, which test a grow-only set. Half of the operations add the next
 * integer and half read the set; at the end, each worker reads once. The two differ only in their message names, and in
 * that broadcast first sends the nodes a topology.
 */
final class BroadcastAndGSetWorkload implements WorkloadSpec<SetAction, SetOutput> {
    private static final ReplySchema TOPOLOGY_OK = ReplySchema.of("topology_ok");

    private final Words words;
    private final Optional<Greeting> greeting;

    /** The names of request types and fields, which differ between the two workloads. */
    private record Words(String name, String add, String element, String elements) {}

    private BroadcastAndGSetWorkload(Words words, Optional<Greeting> greeting) {
        this.words = words;
        this.greeting = greeting;
    }

    static BroadcastAndGSetWorkload broadcast(List<String> nodes, Topology topology) {
        var greeting = new Greeting(Json.body("topology").set("topology", topology.neighbours(nodes)), TOPOLOGY_OK);
        return new BroadcastAndGSetWorkload(
                new Words("broadcast", "broadcast", "message", "messages"), Optional.of(greeting));
    }

    static BroadcastAndGSetWorkload gSet() {
        return new BroadcastAndGSetWorkload(new Words("g-set", "add", "element", "value"), Optional.empty());
    }

    @Override
    public Generator<SetAction> generator(RandomGenerator random) {
        return new Generator<>() {
            private long nextElement;

            @Override
            public Optional<SetAction> next(int worker) {
                SetInput request = random.nextBoolean() ? new SetInput.Add(nextElement++) : new SetInput.Read();
                return Optional.of(new SetAction(request, false));
            }
        };
    }

    @Override
    public Optional<Generator<SetAction>> finalGenerator() {
        return Optional.of(new OncePerWorkerGenerator<>(new SetAction(new SetInput.Read(), true)));
    }

    @Override
    public Optional<Greeting> greeting() {
        return greeting;
    }

    @Override
    public Session<SetAction, SetOutput> session() {
        var added = ReplySchema.of(words.add + "_ok");
        var read = ReplySchema.of("read_ok", words.elements, ReplySchema.Kind.INTEGERS);
        return input -> switch (input.request()) {
            case SetInput.Add(long element) ->
                Step.call(Json.body(words.add).put(words.element, element), added, reply -> new SetOutput.Added());
            case SetInput.Read() ->
                Step.call(Json.body("read"), read, reply -> elements(reply.required(words.elements)));
        };
    }

    /** Converts an array of integers, treating {@code null} as empty. */
    private static SetOutput elements(JsonNode array) {
        long[] values = new long[array.size()];
        Arrays.setAll(values, i -> array.get(i).longValue());
        return SetOutput.Elements.of(values);
    }

    @Override
    public String function(SetAction input) {
        return input.request() instanceof SetInput.Add ? words.add : "read";
    }

    @Override
    public boolean readOnly(SetAction input) {
        return input.request() instanceof SetInput.Read;
    }

    @Override
    public JsonNode inputValue(SetAction input) {
        return input.request() instanceof SetInput.Add(long element)
                ? JsonNodeFactory.instance.numberNode(element)
                : NullNode.getInstance();
    }

    @Override
    public JsonNode outputValue(SetAction input, SetOutput output) {
        if (!(output instanceof SetOutput.Elements elements)) {
            return inputValue(input);
        }
        var array = JsonNodeFactory.instance.arrayNode(elements.size());
        for (int i = 0; i < elements.size(); i++) {
            array.add(elements.get(i));
        }
        return array;
    }

    @Override
    public ObjectNode inputDetails(SetAction input) {
        return FinalMark.details(input.isFinal());
    }

    @Override
    public SetAction readInput(StoredHistoryEvent invocation) throws MalformedReply {
        if (invocation.function().equals(words.add)) {
            return new SetAction(new SetInput.Add(invocation.number()), false);
        }
        if (invocation.function().equals("read")) {
            return new SetAction(new SetInput.Read(), FinalMark.isIn(invocation.details()));
        }
        throw invocation.unknownFunction(words.name);
    }

    @Override
    public SetOutput readOutput(SetAction input, StoredHistoryEvent answer) throws MalformedReply {
        if (input.request() instanceof SetInput.Add) {
            return new SetOutput.Added();
        }
        var array = answer.array(-1);
        if (!ReplySchema.Kind.INTEGERS.accepts(array)) {
            throw answer.wrong("a 64-bit integer");
        }
        return elements(array);
    }

    @Override
    public CheckResult check(List<Operation<SetAction, SetOutput>> history) {
        var requests = history.stream()
                .map(it -> CheckerOperationMapper.with(it, it.input().request(), it.outcome()))
                .toList();
        return SetFullChecker.checkWithFinalReads(requests, FinalMark.byIndex(history, SetAction::isFinal));
    }
}
