package dev.gyre.replica.state;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Monitoring;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.core.log.FailureText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.engine.Attempt;
import dev.gyre.raft.engine.Checksum;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.engine.ReplyDigest;
import dev.gyre.raft.engine.StateQuota;
import dev.gyre.raft.replicated.Growth;
import dev.gyre.raft.session.SessionOutcome;
import dev.gyre.raft.session.SessionRequest;
import dev.gyre.raft.session.Sessions;
import dev.gyre.replica.Indexed;
import dev.gyre.replica.Machine;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Call;
import dev.gyre.replica.wire.Command;
import dev.gyre.replica.wire.Format;
import dev.gyre.replica.wire.Owner;
import dev.gyre.replica.wire.Wire;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A machine and its {@link Ledger}, which change together as entries are applied. The engine calls its methods one at a
 * time.
 *
 * <p>If a call of the machine fails, the state may be half changed. This object then <em>halts</em>: it applies, reads and
 * stores nothing until it is reset or replaced. What it learns of the group's decisions outlasts that, so that the call
 * is left out when the entry is applied again.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the replies and events
 * @param <S> the class of the machine
 */
public final class ReplicatedMachine<C, R, S extends Machine<C, R>> {
    private static final Logger log = SafeLogger.of(ReplicatedMachine.class);

    /** Leaves room for 2^52 indexes or microseconds below 2^53, up to which every JSON parser reads integers exactly. */
    private static final long SESSION_BASE_MASK = (1L << 52) - 1;

    /** A snapshot follows each decision, so only those that are close together are needed at the same time. */
    private static final int MAX_REFUSALS = 1 << 16;

    /** The timers or ends of sessions in one entry that the node's thread handles: as many as a request has commands. */
    private static final int MAX_SHORT_CALLS = ReplicaProtocol.WINDOW;

    /** A session outlives two lost keep-alives. */
    private static final int KEEP_ALIVES_PER_TIMEOUT = 3;

    /**
     * The result of an entry.
     *
     * @param answer the reply to the request that caused the entry, or an error after which it may be sent again
     */
    public record Result(Outcome<Wire> answer, Summary summary) {}

    private final Program<C, R, S> program;
    private final Codecs<C, R> codecs;
    private final NavigableMap<Call, Entry.Refuse> refusals = new TreeMap<>();
    private final CallTracker tracker = new CallTracker();
    private final CallGuard guard;
    private ExceptionReporter reporter = ExceptionReporter.NONE;

    /** The reporter of exceptions that halt the machine. Without rollbacks, they stop the node instead. */
    private ExceptionReporter haltReporter = ExceptionReporter.NONE;

    private Monitoring host = Monitoring.NONE;
    private Machine<C, R> machine;

    /** The version whose class the machine has. It is the active one, except within the entry that raises that. */
    private int machineVersion;

    private boolean observesSessions;
    private long eventHeapBytes = Long.MAX_VALUE;
    private Ledger ledger;
    private long logIndex;

    /** The index that a rollback has to reach again. */
    private long rolledBackIndex;

    private long wallClockMicros;
    /** The replicated time of the latest step of a restore. The ledger has only that of the last ordinary entry. */
    private long stampedNanos;

    private long evictions;
    private long failedQueries;
    /** A call that has been abandoned may still use a digest, so each halt brings a new one. */
    private ReplyDigest digest;

    private Optional<Failure> failure = Optional.empty();

    ReplicatedMachine(Program<C, R, S> program, S machine) {
        this.program = program;
        this.codecs = program.codecs();
        this.machine = machine;
        machineVersion = program.firstVersion();
        guard = new CallGuard(() -> logIndex);
        ledger = new Ledger(program.ledgerSettings());
        observesSessions = observesSessions(machine);
        digest = newDigest();
    }

    private ReplyDigest newDigest() {
        return new ReplyDigest(codecs.replyType(), codecs.replies().isJson());
    }

    private static boolean observesSessions(Machine<?, ?> machine) {
        return Stream.of(machine.getClass().getMethods())
                .anyMatch(method ->
                        method.getName().equals("sessionEnded") && method.getDeclaringClass() != Machine.class);
    }

    public Summary summary() {
        var counters = ledger.counters;
        var sessions = ledger.sessions();
        long nextExpiryNanos = observesSessions && counters.isBinary ? sessions.nextExpiryNanos() : Long.MAX_VALUE;
        return new Summary(
                counters.isBinary,
                counters.format,
                counters.group,
                logIndex,
                counters.index,
                ledger.timeNanos(),
                counters.version,
                counters.fencingToken,
                sessions.settings().idleTimeoutNanos(),
                counters.endedSessions.isEmpty() ? Math.min(ledger.timers().nextDeadlineNanos(), nextExpiryNanos) : 0,
                ledger.events().lastIndex(),
                sessions.size(),
                observesSessions,
                evictions,
                ledger.timers().size(),
                ledger.events().sizeBytes(),
                failure);
    }

    public CallGuard guard() {
        return guard;
    }

    public CallTracker tracker() {
        return tracker;
    }

    /** Sets the receiver of the exceptions that the replica survives, which include those of calls if it rolls back. */
    public void reportTo(ExceptionReporter receiver, boolean rollsBack, Monitoring monitoring) {
        reporter = receiver;
        host = monitoring;
        haltReporter = rollsBack ? receiver : ExceptionReporter.NONE;
    }

    /** Returns whether the machine has a state from the log, and is not repeating entries after a rollback. */
    boolean isRestored() {
        return logIndex > 0 && logIndex >= rolledBackIndex;
    }

    /** Limits the heap of the events that this member retains, also in any state that replaces this one. */
    public void limitEvents(long heapBytes) {
        eventHeapBytes = heapBytes;
        ledger.events().limitHeap(heapBytes);
    }

    // ---- entries

    /** Returns whether an entry causes work that grows with the state, the timers or the sessions. */
    public boolean isLong(Entry entry) {
        var operation = entry.operation();
        boolean mayVisitAll = operation instanceof Entry.Lead || operation instanceof Entry.Configure;
        return (mayVisitAll && machineVersion < program.firstVersion())
                || ledger.timers().areMoreDue(MAX_SHORT_CALLS, Math.max(entry.timeNanos(), ledger.timeNanos()))
                || ledger.counters.endedSessions.size() > MAX_SHORT_CALLS
                || (mayVisitAll && ledger.timers().size() + ledger.sessions().size() > MAX_SHORT_CALLS);
    }

    /** Applies the entry that was committed at {@code index} in {@code term}. An exception is fatal to the replica. */
    public Engine.Applied<Result> apply(long index, long term, Entry entry, StateQuota quota) {
        var calls = new Calls<>(machine, codecs, ledger, refusals, quota, index, tracker, guard, reporter, digest);
        Outcome<Wire> answer;
        // Whatever ends this method abnormally leaves a state that must not be stored.
        failure = Optional.of(new Failure(new Call(index, 0), "the replica has stopped", Optional.empty()));
        try {
            answer = perform(index, term, entry, calls);
            if (machineVersion < ledger.counters.version) {
                migrateTo(ledger.counters.version);
            }
            logIndex = index;
            failure = Optional.empty();
            guard.applied(ledger.timeNanos());
        } catch (Calls.Halt halt) {
            failure = Optional.of(halt.failure());
            halt.failure().cause().ifPresent(cause -> haltReporter.threw(halt.culprit(), cause));
            answer = Engine.skipped();
            digest = newDigest();
        }
        tracker.end();
        // The stamps tell the entry from one that another log has at its index.
        long stamps = Checksum.mix(Checksum.mix(entry.group(), term), entry.timeNanos());
        return new Engine.Applied<>(new Result(answer, summary()), digest.take(Checksum.mix(stamps, history())));
    }

    /** Returns a number for the calls that this state has left out. States that differ in those cannot be compared. */
    public long history() {
        return lastRefused()
                .map(call -> Checksum.mix(call.logIndex(), call.ordinal()))
                .orElse(0L);
    }

    /** Gives the machine the class that it has in a version. */
    void migrateTo(int version) {
        use(program.migrate(machine, machineVersion, version), version);
    }

    private void use(Machine<C, R> next, int version) {
        if (next.getClass() != machine.getClass()) {
            observesSessions |= observesSessions(next);
        }
        machine = next;
        machineVersion = version;
    }

    private Outcome<Wire> perform(long index, long term, Entry entry, Calls<C, R> calls) {
        var counters = ledger.counters;
        if (entry.operation() instanceof Entry.Refuse refuse) {
            counters.lastDecisionIndex =
                    Math.max(counters.lastDecisionIndex, refuse.call().logIndex());
            counters.refused.headSet(new Call(counters.lastDecisionIndex, 0)).clear();
            counters.suspects.headMap(new Call(index, 0)).clear();
            counters.isPostponing = false;
            return done();
        }
        if (term != entry.term()) {
            return unavailable(RaftProblem.NOT_LEADER.problem("the leader has changed"));
        }
        requireSameGroup(entry.group());
        counters.group = entry.group();
        counters.isBinary |= entry.isBinary();
        if (!counters.isBinary) {
            counters.index = index;
        }
        wallClockMicros = entry.wallClockMicros();
        if (entry.operation() instanceof Entry.Lead lead) {
            counters.isPostponing = false;
            restartIfRecovered(lead.logNumber());
        }
        if (!counters.endedSessions.isEmpty()) {
            calls.endSessions(List.copyOf(counters.endedSessions));
            counters.endedSessions.clear();
        }
        var expired = ledger.advanceTo(entry.timeNanos());
        calls.fireTimers();
        calls.endSessions(expired);
        return switch (entry.operation()) {
            case Entry.Commands batch -> new Outcome.Ok<>(new Wire.Answers(submit(batch, 0, calls)));
            case Entry.Turn(var requests) -> {
                var replies = new ArrayList<Wire.Answers>(requests.size());
                int before = 0;
                for (var request : requests) {
                    replies.add(new Wire.Answers(submit(request, before, calls)));
                    before += request.commands().size();
                }
                yield new Outcome.Ok<>(new Wire.TurnAnswers(replies));
            }
            case Entry.Upgrade(int format) -> {
                ledger.upgrade(format);
                yield done();
            }
            case Entry.Open(long owner, boolean evicts) -> open(owner, evicts, calls);
            case Entry.Close(long session, long owner) -> {
                if (!ledger.claim(session, owner)) {
                    // A follower would take an error reply for the denial of its own access.
                    yield new Outcome.Ok<>(Wire.Answers.of(Answer.Rejected.by(Owner.denial(session))));
                }
                close(session, calls);
                yield done();
            }
            case Entry.Configure settings -> configure(settings, calls);
            case Entry.Lead lead -> {
                counters.fencingToken = Math.max(Math.max(counters.fencingToken, term) + 1, wallClockMicros / 1000);
                yield configure(lead.settings(), calls);
            }
            default -> done();
        };
    }

    private static Outcome<Wire> done() {
        return new Outcome.Ok<>(new Wire.Done());
    }

    private static Outcome<Wire> unavailable(Problem reason) {
        return Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, reason));
    }

    private Outcome<Wire> configure(Entry.Configure settings, Calls<C, R> calls) {
        program.requireSupported(settings.version());
        ledger.counters.version = Math.max(ledger.counters.version, settings.version());
        calls.endSessions(ledger.setSessionTimeout(settings.sessionTimeoutNanos()));
        return done();
    }

    private void close(long session, Calls<C, R> calls) {
        if (ledger.close(session)) {
            calls.endSessions(List.of(session));
        }
    }

    private Outcome<Wire> open(long owner, boolean evicts, Calls<C, R> calls) {
        var counters = ledger.counters;
        // The base keeps a client of a deleted group from continuing somebody else's session in its successor. The time
        // of day does the same for a group that has gone back to an old copy of itself.
        long base = counters.group & SESSION_BASE_MASK;
        long session = base + counters.index;
        if (counters.isBinary) {
            session = Math.max(Math.max(session, counters.lastSession) + 1, base + wallClockMicros);
            // No id is used again, so the retry of a command in an evicted session is never applied.
            if (ledger.sessions().size() >= Ledger.MAX_SESSIONS
                    && (evicts || !counters.uses(Format.GUARANTEED_SESSIONS))) {
                ledger.evictable().ifPresent(idle -> {
                    evictions++;
                    close(idle, calls);
                });
            }
        }
        if (!ledger.open(session) || !ledger.claim(session, owner)) {
            return unavailable(Summary.SESSIONS_FULL);
        }
        if (!evicts) {
            ledger.pin(session);
        }
        long timeoutNanos = ledger.sessions().settings().idleTimeoutNanos();
        return new Outcome.Ok<>(
                new Wire.Opened(session, observesSessions ? timeoutNanos / KEEP_ALIVES_PER_TIMEOUT : 0));
    }

    /** @param before the number of commands that precede these in their entry */
    private List<Answer> submit(Entry.Commands batch, int before, Calls<C, R> calls) {
        var first = batch.first();
        int count = batch.commands().size();
        if (!ledger.claim(first.session(), batch.owner())) {
            return Collections.nCopies(Math.max(1, count), Answer.Rejected.by(Owner.denial(first.session())));
        }
        if (count == 0 && !batch.isOrdered()) { // a keep_alive. The Java client also sends empty requests as probes.
            ledger.pin(first.session());
        }
        if (count == 0
                || ledger.counters.isPostponing
                || (batch.isOrdered() && ledger.sessions().isAhead(first))) {
            return ledger.keepAlive(first.session())
                    ? Collections.nCopies(count, new Answer.Postponed(false))
                    : List.of(new Answer.Expired());
        }
        var answers = new ArrayList<Answer>(count);
        while (answers.size() < count && !ledger.counters.isPostponing) {
            int place = answers.size();
            var request = new SessionRequest(first.session(), first.sequence() + place, first.acknowledged());
            switch (ledger.apply(request, () -> execute(request, batch, before, place, calls))) {
                case SessionOutcome.Applied<Answer>(var answer) -> answers.add(answer);
                case SessionOutcome.Repeated<Answer>(var answer) -> answers.add(answer);
                case SessionOutcome.Expired<Answer>() -> answers.add(new Answer.Expired());
                case SessionOutcome.Full<Answer> full ->
                    answers.addAll(Collections.nCopies(count - place, new Answer.Postponed(true)));
                case SessionOutcome.Forgotten<Answer>() ->
                    answers.add(new Answer.Rejected(
                            ErrorCode.CRASH.value(),
                            "command " + request.sequence() + " has been acknowledged, so its answer is no longer"
                                    + " stored: use a new sequence number for each new command"));
            }
        }
        while (answers.size() < count) {
            answers.add(new Answer.Postponed(false));
        }
        return answers;
    }

    @SuppressWarnings("unchecked") // The leader has decoded the command with this program's codec.
    private Answer execute(SessionRequest request, Entry.Commands batch, int before, int place, Calls<C, R> calls) {
        return switch (batch.commands().get(place)) {
            case Command.Withheld(int code, var text) -> new Answer.Refused(code, text);
            case Command.Sent sent when batch.version() > ledger.counters.version -> notActive(batch.version());
            case Command.Sent(var bytes) -> {
                C decoded = null;
                if (place < batch.decoded().length) {
                    decoded = (C) batch.decoded()[place];
                    batch.decoded()[place] = null;
                }
                try {
                    // Only the Java client asks for order.
                    yield calls.apply(before + place + 1, bytes, batch.isOrdered(), decoded, request.session());
                } catch (Calls.Halt halt) {
                    throw new Calls.Halt(halt.culprit(), halt.failure().in(request));
                }
            }
        };
    }

    /** The text must not change, because its length counts against the session at every member. */
    private Answer notActive(int version) {
        return Answer.Refused.by(
                ReplicaProtocol.VERSION_NOT_ACTIVE,
                "the command needs version " + version + " of the program, but version " + ledger.counters.version
                        + " is active: upgrade and start every member, or remove those that are gone");
    }

    private void requireSameGroup(long group) {
        if (ledger.counters.group != 0 && ledger.counters.group != group) {
            var problem = RaftProblem.FOREIGN_STATE.problem("the machine's stored state belongs to another group than"
                    + " the log: delete the machine's files at this node, or restore the data folder that they were"
                    + " written with");
            throw new InvariantViolation(problem.toString());
        }
    }

    // ---- lost histories

    private void restartIfRecovered(long logNumber) {
        var counters = ledger.counters;
        if (counters.fencingToken != 0 && counters.logNumber != logNumber) {
            restart(
                    counters.index,
                    ledger.timeNanos(),
                    ledger.timers().freeze(),
                    ledger.sessions().ids());
        }
        counters.logNumber = logNumber;
    }

    /**
     * Begins a new history. The lost one may have given out any number of indexes, but not a million per second.
     *
     * @param sessions the sessions that the machine knows of. They end with the next entry, where each call can be
     *     refused alone if the machine fails.
     */
    private void restart(long index, long timeNanos, Collection<TimerTable.Pending> timers, List<Long> sessions) {
        var counters = ledger.counters;
        ledger.restart(
                Math.max(Math.max(counters.index, index), wallClockMicros) + 1,
                Math.max(ledger.timeNanos(), timeNanos),
                timers);
        counters.endedSessions.addAll(sessions);
        limitEvents(eventHeapBytes);
    }

    /** Takes note of the times in an entry that the engine applies itself. */
    public void stamp(Entry entry) {
        stampedNanos = entry.timeNanos();
        wallClockMicros = entry.wallClockMicros();
    }

    /** Continues with a machine from a backup. */
    void restore(Machine<C, R> restored, Backup backup) {
        var counters = ledger.counters;
        int version = Math.max(counters.version, backup.version());
        use(program.migrate(restored, backup.version(), version), version);
        counters.version = version;
        counters.fencingToken = Math.max(counters.fencingToken, backup.fencingToken());
        counters.endedSessions.clear();
        // The time does not go back, and the age of this group must not make the backup's timers fire early.
        long nowNanos = Math.max(ledger.timeNanos(), counters.uses(Format.EXACT_VALUES) ? stampedNanos : 0);
        long shiftNanos = counters.uses(Format.TURNS) ? Math.max(0, nowNanos - backup.timeNanos()) : 0;
        var timers = backup.timers().stream()
                .map(timer -> new TimerTable.Pending(timer.key(), timer.deadlineNanos() + shiftNanos, timer.command()))
                .toList();
        restart(backup.index(), backup.timeNanos(), timers, backup.sessions());
    }

    /** Begins the only call of the entry that restores a backup, and returns why the group has refused it, if it has. */
    Optional<String> beginRestore(long index) {
        var call = new Call(index, 1);
        var refusal = Optional.ofNullable(refusals.get(call)).map(Entry.Refuse::reason);
        if (refusal.isPresent()) {
            ledger.counters.refused.add(call);
        } else {
            failure = tracker.begin(call);
        }
        return refusal;
    }

    void restoreFailed(long index, Throwable cause) {
        haltReporter.threwWhileStoring("the restore of a backup", cause);
        failure = Optional.of(new Failure(
                new Call(index, 1), "the backup cannot be restored: " + Attempt.describe(cause), Optional.of(cause)));
    }

    void endRestore(long index) {
        tracker.end();
        if (failure.isEmpty()) {
            logIndex = index;
        }
    }

    // ---- failures

    /**
     * Takes note of the decision to refuse a call, and returns whether the state has to be rolled back for it.
     *
     * @throws InvariantViolation if the state includes the call, and a rollback has not removed it
     */
    public boolean decide(Entry.Refuse decision) {
        var call = decision.call();
        boolean isNew = refusals.putIfAbsent(call, decision) == null;
        if (refusals.size() > MAX_REFUSALS) {
            refusals.pollFirstEntry();
        }
        var next = failure.map(Failure::call).orElse(new Call(logIndex + 1, 0));
        if (call.compareTo(next) > 0 || ledger.counters.hasRefused(call)) {
            return false;
        }
        if (call.compareTo(next) < 0) {
            if (!isNew) {
                throw new InvariantViolation("the group has refused a command at index " + call.logIndex()
                        + " that this node has applied and stored: start this node on an empty data folder");
            }
            failure = Optional.of(
                    new Failure(call, "the group has refused a command that was applied here", Optional.empty()));
        }
        return true;
    }

    /** Returns the last call that this state has left out. */
    public Optional<Call> lastRefused() {
        var refused = ledger.counters.refused;
        return refused.isEmpty() ? Optional.empty() : Optional.of(refused.last());
    }

    Optional<Problem> obstacle() {
        return obstacle(Failure::summary);
    }

    /** Returns why the machine has halted, if it has, with the given text of its failure. */
    Optional<Problem> obstacle(Function<Failure, String> text) {
        return failure.map(halt -> halt.code()
                .problem("the state machine has halted at index " + halt.call().logIndex() + ", because "
                        + text.apply(halt)));
    }

    // ---- reads

    /**
     * Applies a query. It changes nothing, so whatever it throws is only an error for its client.
     *
     * @throws HungCall if it has to be {@linkplain HungCall#isRepeatable repeated}
     */
    public Answer query(C command) {
        var result = Attempt.of(() -> guard.call(() -> answerQuery(command)));
        if (HungCall.isRepeatable(result.failure()) || result.failure().isEmpty()) {
            return result.get();
        }
        var culprit = "the query " + command.getClass().getSimpleName();
        reporter.threw(culprit, result.failure().get());
        var text = culprit + Calls.verbOf(result.failure().get());
        if (Long.bitCount(++failedQueries) == 1) { // clients must not be able to fill the log
            log.warn(
                    "{}; {} queries have failed so far",
                    text,
                    failedQueries,
                    FailureText.forLog(result.failure().get(), host));
        }
        return Answer.Refused.by(ErrorCode.ABORT, text + ": " + result.failure().get());
    }

    private Answer answerQuery(C command) {
        if (!machine.isQuery(command)) {
            return Answer.Refused.by(
                    ErrorCode.NOT_SUPPORTED,
                    command.getClass().getSimpleName() + " is not a query: submit it, or override Machine.isQuery");
        }
        int version = codecs.declarationsOf(command).version();
        return version > ledger.counters.version
                ? notActive(version)
                : Calls.answer(
                        machine,
                        command,
                        new EntryContext<>(ledger, codecs),
                        codecs,
                        Format.CURRENT, // no session stores it
                        reporter,
                        null);
    }

    /** Returns the result of a function that reads the machine, or a converted copy if a migration is pending. */
    public <T extends @Nullable Object> Indexed<T> read(Function<? super S, ? extends T> reader) {
        try {
            var newest = program.type().cast(program.migrate(machine, machineVersion, program.version()));
            return new Indexed<>(ledger.counters.index, reader.apply(newest));
        } catch (Exception | Error e) {
            reporter.threw("a reader of the machine", e);
            throw e;
        }
    }

    /** An open session, with its {@link Owner} and whether a new session may evict it. */
    public record OpenSession(Sessions.Usage usage, long owner, boolean isEvictable) {}

    public List<OpenSession> openSessions() {
        return ledger.sessions().usage().stream()
                .map(usage -> new OpenSession(
                        usage,
                        ledger.owners().getOrDefault(usage.session(), Owner.NONE),
                        !observesSessions && !ledger.guarantees().isPinned(usage.session())))
                .toList();
    }

    public boolean isOpen(long session) {
        return ledger.sessions().isOpen(session);
    }

    /** Returns the reply to a watch, which may have no events. */
    public Wire events(String prefix, long after) {
        var counters = ledger.counters;
        if (after < counters.restoredIndex) {
            return EventHistory.refusal(
                    after,
                    "the state was restored at index " + counters.restoredIndex
                            + ". Read the current state and watch from there");
        }
        return ledger.events().read(prefix, after, counters);
    }

    /** Returns the reply to a watch in a state that is known to be current. */
    public Wire currentEvents(String prefix, long after) {
        long index = ledger.counters.index;
        return after <= index
                ? events(prefix, after)
                : EventHistory.refusal(
                        after,
                        "the last command has index " + index
                                + ". If the group was created anew, read its state and watch from there");
    }

    /**
     * Checks a command before it is proposed, while the quota is exceeded.
     *
     * @throws RpcError if it must not be proposed
     */
    public void admit(C command, StateQuota quota) {
        Growth growth;
        try {
            growth = guard.call(() -> Calls.growthOf(machine, command));
        } catch (AssertionError | LinkageError | StackOverflowError e) {
            reporter.threw("growthOf", e);
            throw new IllegalStateException(e); // concerns only this command
        } catch (RuntimeException e) {
            reporter.threw("growthOf", e);
            throw e;
        }
        quota.admit(command, growth);
    }

    // ---- storage

    Machine<C, R> machine() {
        return machine;
    }

    int machineVersion() {
        return machineVersion;
    }

    Ledger ledger() {
        return ledger;
    }

    /** Continues with a stored state, which must belong to this group. */
    void replace(Machine<C, R> stored, Ledger storedLedger, long index) {
        program.requireSupported(storedLedger.counters.version);
        codecs.requireReadable(() -> List.copyOf(storedLedger.timers().freeze()));
        if (storedLedger.counters.group != 0) {
            requireSameGroup(storedLedger.counters.group);
        }
        use(stored, storedLedger.counters.version);
        ledger = storedLedger;
        limitEvents(eventHeapBytes);
        logIndex = index;
        failure = Optional.empty();
    }

    /** Starts from nothing with a new machine. */
    void reset(Machine<C, R> initial) {
        rolledBackIndex = Math.max(rolledBackIndex, logIndex);
        replace(initial, new Ledger(program.ledgerSettings()), 0);
    }
}
