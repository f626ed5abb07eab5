package dev.gyre.core.explain;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Storage;
import dev.gyre.core.Timer;
import dev.gyre.core.loop.LoopObserver;
import dev.gyre.core.types.Origin;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records the steps of one node, across its restarts. A simulated node passes each step to {@link #run}. Of a process,
 * only the messages are known, and its steps are inferred from them.
 */
public final class NodeRecorder implements LoopObserver, Inspector {
    private static final String RAFT = "Raft";

    /** Matches the log lines of Raft that are kept. The others repeat what its fields show. */
    private static final Pattern WARNING = Pattern.compile("\\b(WARN|ERROR)\\b");

    /** Bounds the record of a step that loops. */
    private static final int EFFECTS_MAX = 200;

    /** The time within which a message of a process counts as part of its previous step. */
    private static final long REACTION_NANOS = 5_000_000;

    private static final int SIGNAL_MAX = 120;
    private static final int FAILURE_MAX = 2000;
    private static final String UNNAMED_TIMER = "timer";

    private final Recorder run;
    private final String id;
    private final Map<String, Object> roots = new LinkedHashMap<>();
    private final Map<String, Supplier<Optional<?>>> hosted = new LinkedHashMap<>();
    private final Map<String, Supplier<Map<String, Object>>> summaries = new LinkedHashMap<>();

    /** The latest summary of each group. It outlasts a restart until the group has read its log. */
    private final Map<String, Map<String, Object>> groups = new LinkedHashMap<>();

    private final IdentityHashMap<Timer, TimerOrigin> timers = new IdentityHashMap<>();
    private final UnsyncedWrites unsynced = new UnsyncedWrites();
    private final PayloadOrigins payloads = new PayloadOrigins();
    private Snapshot state = new Snapshot(roots, 0);
    private @Nullable Step last;
    private boolean isInStep;
    private boolean hasStarted;
    private boolean hasKeptStep;
    private int restarts;
    private long valuesRead;

    /** Whether the current step is the first of any replica to apply a command. */
    private boolean appliesFirst;

    /** The index of the last command of the current step that another replica had applied before, or -1. */
    private long repeatedIndex = -1;

    /** The lines of the current step that last created or rethrew an error reply. */
    private List<SourceLine> thrownAt = List.of();

    /** The payload of the message that is being sent, if it is known. */
    private @Nullable Object payload;

    private record TimerOrigin(Step step, List<SourceLine> stack, boolean isOfRaft) {}

    NodeRecorder(Recorder run, String id) {
        this.run = run;
        this.id = id;
    }

    /** Runs and records a step. The calls that {@code code} makes to this recorder may refine its label. */
    public void run(String label, Runnable code) {
        if (isInStep) {
            code.run();
            return;
        }
        var step = begin(label);
        isInStep = true;
        try {
            Runnable stoppable = () -> Breakpoint.run(code, run.isChosen(step));
            Promise.trace(
                    () -> RpcError.trace(stoppable, () -> thrownAt = callers()), () -> payloads.madeAt(callers()));
        } finally {
            isInStep = false;
            thrownAt = List.of();
            payloads.endStep();
            readFields(step);
        }
    }

    private Step begin(String label) {
        var step = run.newStep(id, Step.Kind.TASK, label);
        last = step;
        return step;
    }

    private void readFields(Step step) {
        if (run.isKeeping()) {
            hosted.forEach(this::readPart);
            var all = new LinkedHashMap<>(roots);
            summaries.forEach((name, summary) -> readGroup(step, name, summary.get()));
            groups.keySet().retainAll(summaries.keySet());
            groups.forEach((name, summary) -> summary.forEach((key, value) -> all.put(name + "." + key, value)));
            var next = run.snapshot(all, valuesRead);
            valuesRead += next.size();
            step.isCatchingUp = repeatedIndex >= 0 && !appliesFirst;
            repeatedIndex = -1;
            appliesFirst = false;
            step.isFirstKept = !hasKeptStep && !step.isStart();
            hasKeptStep = true;
            step.changes = next.changesSince(state);
            state = next;
        }
    }

    /** Makes a hosted object a root, unless a field of the service shows it already. */
    @SuppressWarnings("ReferenceEquality") // the same object would be shown twice
    private void readPart(String name, Supplier<Optional<?>> current) {
        Object part = current.get().orElse(null);
        var service = roots.get("");
        boolean isField = service != null
                && ClassLayout.of(service.getClass()).read(service).values().stream()
                        .anyMatch(value -> value == part);
        if (part != null && !isField && roots.put(name, part) == null) {
            run.sources.searchNear(part.getClass());
        }
    }

    /** Keeps the summary of a group, and names a step of Raft after the group that it concerns. */
    private void readGroup(Step step, String name, Map<String, Object> summary) {
        var known = groups.computeIfAbsent(name, absent -> new LinkedHashMap<>());
        if (summary.isEmpty()) {
            known.replace("role", "not running");
            return;
        }
        if (step.kind == Step.Kind.RAFT
                && step.label.equals(RAFT)
                && (summaries.size() == 1 || !summary.equals(known))) {
            step.label += " ("
                    + String.valueOf(summary.get("role"))
                            .toLowerCase(Locale.ROOT)
                            .replace('_', '-') + " in term "
                    + summary.get("term") + ", log up to " + summary.get("lastIndex") + ", committed up to "
                    + summary.get("commitIndex") + ")";
        }
        known.putAll(summary);
    }

    /** Names the event of the current step, unless it has one. */
    private Step event(Step.Kind kind, String label, @Nullable Step trigger) {
        var step = isInStep && last != null ? last : begin(label);
        if (step.kind == Step.Kind.TASK) {
            step.kind = kind;
            step.label = label;
            step.trigger = trigger;
            step.isInternal = kind == Step.Kind.RAFT;
        }
        return step;
    }

    /** Records that the node is starting, before its service is created. */
    public void starting() {
        roots.clear();
        hosted.clear();
        summaries.clear();
        event(hasStarted ? Step.Kind.RESTART : Step.Kind.START, hasStarted ? "restarts" : "starts", null);
        restarts += hasStarted ? 1 : 0;
        hasStarted = true;
    }

    /** Sets the service, whose fields are read after each step. */
    public void created(Object service) {
        if (Origin.of(service.getClass()) == Origin.USER) {
            roots.put("", service);
            run.runsApplication(id);
            run.sources.searchNear(service.getClass());
            payloads.createdBy(service.getClass());
        }
    }

    /** Sets the state machine of a group, which is shown if the node has shown nothing of the application yet. */
    public void replicates(String group, Object stateMachine) {
        if (!roots.containsKey("") && hosted.isEmpty()) {
            roots.put("state(" + group + ")", stateMachine);
        }
    }

    @Override
    public void hosts(String name, Supplier<Optional<?>> current) {
        hosted.put(name, current);
    }

    @Override
    public void show(String name, Supplier<Map<String, Object>> summary) {
        summaries.put(name, summary);
        run.runsApplication(id);
    }

    @Override
    public Consumer<Outcome<?>> requests(Object request, boolean isQuery) {
        var caller = last;
        var stack = callers();
        if (caller == null || stack.isEmpty()) {
            return outcome -> {};
        }
        var text = ValueText.of(request, SIGNAL_MAX);
        add(new Effect(
                isQuery ? Effect.Kind.QUERY : Effect.Kind.CALL, (isQuery ? "queries " : "submits ") + text, stack));
        run.requests.submitted(text, caller);
        caller.openRequests++;
        return outcome -> callback(text + " " + describe(outcome), stack).ifPresent(step -> {
            caller.openRequests--;
            step.hasFailedRequest |= !(outcome instanceof Outcome.Ok);
            step.causes.add(caller);
            run.requests.applierSince(text, caller).ifPresent(step.causes::add);
            if (step.trigger == null) {
                step.trigger = caller;
            }
        });
    }

    private static String describe(Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Ok<?> ok -> "returns " + ValueText.of(ok.value(), SIGNAL_MAX);
            case Outcome.Failed<?> failed -> "fails " + describe(failed.error());
            case Outcome.Unknown<?> unknown ->
                unknown.error().code().equals(ErrorCode.TIMEOUT)
                        ? "times out"
                        : "has an unknown outcome " + describe(unknown.error());
        };
    }

    private static String describe(RpcError error) {
        return "(" + Text.abridged(error.text(), SIGNAL_MAX) + ")";
    }

    @Override
    public void applies(Object machine, long index, Object command, @Nullable Object reply) {
        if (!hasRoom()) {
            return;
        }
        var text = ValueText.of(command, SIGNAL_MAX);
        var whole = ClassLayout.of(machine.getClass()).name()
                + (reply instanceof RpcError refusal
                        ? " refuses " + text + " " + describe(refusal)
                        : " applies " + text + " → " + ValueText.of(reply, SIGNAL_MAX));
        if (run.requests.isFirstToApply(id + " " + restarts, Recorder.roleOf(id) + " " + index + " " + whole)) {
            appliesFirst |= index != repeatedIndex; // a query has the index of the command before it
            callback(whole, List.of()).ifPresent(step -> run.requests.applied(text, step));
        } else {
            repeatedIndex = index;
        }
    }

    @Override
    public void notifies(String what, Object value) {
        var unused = callback(what + " " + ValueText.of(value, SIGNAL_MAX), List.of());
    }

    /** Records an event that runs the application's code, and returns its step if that is kept. */
    private Optional<Step> callback(String text, List<SourceLine> stack) {
        if (last == null || !hasRoom()) {
            return Optional.empty();
        }
        if (last.kind == Step.Kind.TASK && !last.has(Effect.Kind.CALLBACK)) {
            last.label = text;
        }
        add(new Effect(Effect.Kind.CALLBACK, text, stack));
        return Optional.of(last);
    }

    /** Returns a view of the node's storage that records writes and syncs. */
    public Storage watch(Storage storage) {
        return new RecordedStorage(storage, this);
    }

    /** Records that the node handles a message. */
    public void received(Transmission message) {
        if (message.isOfRaft) {
            event(Step.Kind.RAFT, RAFT, message.sender);
            return;
        }
        var step = event(Step.Kind.MESSAGE, message.type, message.sender);
        step.received = message;
        if (message.request != null) {
            message.request.setAwaited(false);
            step.hasFailedRequest = message.type.equals("error");
        }
        if (run.isKeeping()) {
            message.deliveries.add(step);
        }
    }

    /** Announces the payload of the message that the node is about to send. */
    public void sending(Object next) {
        payload = next;
    }

    void sent(Transmission message) {
        var content = payload;
        payload = null;
        if (!isInStep && !continuesLastStep(message)) {
            begin("sends");
        }
        if (run.isKeeping()) {
            message.sender = last;
            message.isOfRaft = message.type.startsWith("raft_") && !message.isToClient() && foldIntoRaft();
        }
        if (run.isKeeping() && !message.isOfRaft) {
            boolean isThrown = message.type.equals("error") && !thrownAt.isEmpty();
            var stack = isThrown ? thrownAt : callers();
            var origin = content == null || stack.isEmpty()
                    ? List.<SourceLine>of()
                    : payloads.take(content, run.requestTypes.contains(message.type));
            message.isOfApplication = !stack.isEmpty();
            add(Effect.ofSend(message, origin, stack));
        }
    }

    private boolean continuesLastStep(Transmission message) {
        return last != null
                && (message.sentNanos - last.atNanos <= REACTION_NANOS
                        || (last.received != null && message.answers(last.received)));
    }

    @Override
    public void timerSet(Timer timer, long delayNanos) {
        if (run.isKeeping() && last != null) {
            boolean isOfRaft = foldIntoRaft();
            var stack = isOfRaft
                    ? List.<SourceLine>of()
                    : addIfByUser(Effect.Kind.TIMER, "sets a timer of " + Text.duration(delayNanos));
            timers.put(timer, new TimerOrigin(last, stack, isOfRaft));
        }
    }

    @Override
    public void timerFired(Timer timer) {
        var origin = timers.get(timer);
        if (origin != null && !origin.stack.isEmpty() && last != null && last.kind != Step.Kind.TASK) {
            last.causes.add(origin.step); // an earlier timer of this step is its trigger
        }
        if (origin != null && origin.isOfRaft) {
            event(Step.Kind.RAFT, RAFT, origin.step);
            return;
        }
        var step = event(Step.Kind.TIMER, UNNAMED_TIMER, origin == null ? null : origin.step);
        step.timerSetAt = origin == null ? List.of() : origin.stack;
    }

    @Override
    public void guarding() {
        foldIntoRaft();
    }

    @Override
    public void callExpired(String dest, long messageId) {
        var text = "a call to " + dest + " times out";
        var request = run.requests.find(id, messageId).orElse(null);
        var caller = request == null ? null : request.sender;
        boolean isNamed = nameTimer(text);
        if (request != null && caller != null && run.hasRoles()) {
            request.setAwaited(false);
            var stack = caller.effects.stream()
                    .filter(effect -> request.equals(effect.message()))
                    .flatMap(effect -> effect.stack().stream())
                    .toList();
            callback(text + ": " + Text.abridged(request.content(), SIGNAL_MAX), stack)
                    .ifPresent(step -> {
                        step.hasFailedRequest = true;
                        step.causes.add(caller);
                    });
        } else if (!isNamed) {
            add(new Effect(Effect.Kind.SIGNAL, text, List.of()));
        }
    }

    @Override
    public void signalled(Object signal) {
        if (isInternal(signal.getClass())) {
            boolean isOfRaft = RaftCall.isRaft(signal.getClass());
            if (last != null
                    && nameTimer(
                            isOfRaft
                                    ? RAFT
                                    : "timer of "
                                            + signal.getClass().getNestHost().getSimpleName())) {
                last.kind = isOfRaft ? Step.Kind.RAFT : Step.Kind.TIMER;
                last.isInternal = true;
            }
        } else if (hasRoom()) {
            var text = ValueText.of(signal, SIGNAL_MAX);
            if (!nameTimer("timer " + text)
                    && !(run.hasRoles() && signal.getClass().isHidden())) {
                add(new Effect(Effect.Kind.SIGNAL, "handles " + text, List.of()));
            }
        }
    }

    /** Returns whether a signal is one that a component of Gyre sends to itself, unlike a {@code RaftEvent}. */
    private static boolean isInternal(Class<?> signal) {
        return Origin.of(signal) == Origin.GYRE && !signal.getPackageName().equals(RaftCall.PACKAGE);
    }

    private boolean nameTimer(String name) {
        if (last == null || last.kind != Step.Kind.TIMER || !last.label.equals(UNNAMED_TIMER)) {
            return false;
        }
        last.label = name;
        return true;
    }

    void wrote(String file, String description) {
        if (!foldIntoRaft() && !addIfByUser(Effect.Kind.WRITE, description).isEmpty() && last != null) {
            unsynced.add(file, last);
        }
    }

    /** Records the request of a sync, and returns the callback for its outcome. */
    Consumer<Outcome<?>> syncing(String file) {
        boolean isOfRaft = foldIntoRaft();
        if (!isOfRaft) {
            addIfByUser(Effect.Kind.SYNC, "begins to sync " + file);
        }
        var requester = run.isKeeping() ? last : null;
        long mark = unsynced.mark();
        return outcome -> {
            boolean isDurable = outcome instanceof Outcome.Ok;
            var step = isOfRaft
                    ? event(Step.Kind.RAFT, isDurable ? RAFT : "a sync of Raft fails", requester)
                    : event(Step.Kind.SYNC, "sync of " + file + (isDurable ? " completes" : " fails"), requester);
            step.hasFailedToSync |= !isDurable;
            if (isDurable) {
                unsynced.settle(file, mark);
            }
        };
    }

    /** Records a line of the node's log. */
    public void logged(String line) {
        if (!foldIntoRaft() || WARNING.matcher(line).find()) {
            add(new Effect(Effect.Kind.LOG, line, List.of()));
        }
    }

    /** Records that the node's latest step threw an exception or broke an invariant. */
    public void failed(String text, List<StackTraceElement> frames) {
        var stack = frames.stream().map(SourceLine::of).toList();
        var step = last == null ? begin("fails") : last;
        if (!step.has(Effect.Kind.FAILURE)) {
            step.effects.add(new Effect(Effect.Kind.FAILURE, Text.abridged(text, FAILURE_MAX), stack));
        }
    }

    /**
     * Records a crash.
     *
     * @param losesPower whether writes that were not synced may be lost
     */
    public void crashed(boolean losesPower) {
        timers.clear();
        var crash = run.newStep(id, Step.Kind.CRASH, losesPower ? "loses power" : "crashes");
        if (losesPower) {
            crash.unsynced = unsynced.drain();
            crash.label += crash.unsynced.isEmpty() ? "" : " with writes that are not synced";
        }
    }

    /** Returns whether Raft is taking the current action. If so, records the user's call that has led to it, once. */
    private boolean foldIntoRaft() {
        var step = last;
        if (!isInStep || step == null || !run.isKeeping()) {
            return false;
        }
        var call = RaftCall.current();
        call.flatMap(RaftCall::entry)
                .map(entry -> new Effect(Effect.Kind.CALL, "calls " + entry, callers()))
                .filter(effect -> !step.isStart() && !step.effects.contains(effect))
                .ifPresent(this::add);
        return call.isPresent();
    }

    private List<SourceLine> addIfByUser(Effect.Kind kind, String text) {
        var stack = callers();
        if (!stack.isEmpty()) {
            add(new Effect(kind, text, stack));
        }
        return stack;
    }

    private List<SourceLine> callers() {
        return isInStep && hasRoom() ? run.callers() : List.of();
    }

    private boolean hasRoom() {
        return run.isKeeping() && last != null && last.effects.size() < EFFECTS_MAX;
    }

    private void add(Effect effect) {
        if (last != null && hasRoom()) {
            last.effects.add(effect);
            if (!hasRoom()) {
                last.effects.add(new Effect(Effect.Kind.LOG, "(the rest of this step is not shown)", List.of()));
            }
        }
    }
}
