package dev.gyre.replica.state;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.core.log.LogText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.engine.Attempt;
import dev.gyre.raft.engine.ReplyDigest;
import dev.gyre.raft.engine.StateQuota;
import dev.gyre.raft.replicated.Growth;
import dev.gyre.replica.Context;
import dev.gyre.replica.DiskMachine;
import dev.gyre.replica.Machine;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Call;
import dev.gyre.replica.wire.Format;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes the calls of the machine that one entry causes: its timers, the ends of sessions, and its commands. It numbers
 * them, leaves out those that the group has decided to refuse, and turns replies into answers.
 */
final class Calls<C, R> {
    private static final Logger log = SafeLogger.of(Calls.class);

    /** Abandons an entry at a call that has failed. */
    static final class Halt extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient Failure failure;
        private final String culprit;

        /** @param culprit the code that has failed, as the subject of a sentence */
        Halt(String culprit, Failure failure) {
            super(failure.description(), failure.cause().orElse(null), false, false);
            this.culprit = culprit;
            this.failure = failure;
        }

        String culprit() {
            return culprit;
        }

        Failure failure() {
            return failure;
        }
    }

    private final Machine<C, R> machine;
    private final Codecs<C, R> codecs;
    private final Ledger ledger;
    private final Map<Call, Entry.Refuse> refusals;
    private final StateQuota quota;
    private final long logIndex;
    private final EntryContext<C, R> context;
    private final ReplyDigest digest;
    private final CallTracker tracker;
    private final CallGuard guard;
    private final ExceptionReporter reporter;
    private int ordinal;

    /**
     * @param refusals the group's decisions, by the calls that they refuse
     * @param digest receives what clients and watches get
     */
    Calls(
            Machine<C, R> machine,
            Codecs<C, R> codecs,
            Ledger ledger,
            Map<Call, Entry.Refuse> refusals,
            StateQuota quota,
            long logIndex,
            CallTracker tracker,
            CallGuard guard,
            ExceptionReporter reporter,
            ReplyDigest digest) {
        this.tracker = tracker;
        this.guard = guard;
        this.reporter = reporter;
        this.digest = digest;
        this.machine = machine;
        this.codecs = codecs;
        this.ledger = ledger;
        this.refusals = refusals;
        this.quota = quota;
        this.logIndex = logIndex;
        context = new EntryContext<>(ledger, codecs, digest);
    }

    /** Begins the next call, and returns the reason why it is refused, or null if it is to be made. */
    private @Nullable String begin() {
        ordinal++;
        if (ledger.counters.isBinary) {
            ledger.counters.index++;
        }
        var call = new Call(logIndex, ordinal);
        var decision = refusals.isEmpty() ? null : refusals.get(call);
        if (decision != null) {
            ledger.counters.refused.add(call);
            ledger.counters.isPostponing |= decision.postpones();
            decision.suspects().forEach(suspect -> ledger.counters.suspects.put(suspect.place(), suspect));
            return decision.reason();
        }
        tracker.begin(call).ifPresent(failure -> {
            throw new Halt("the machine", failure);
        });
        return null;
    }

    private Halt halt(String culprit, String what, Throwable cause, boolean isUnattended) {
        if (cause instanceof OutOfMemoryError fatal) {
            throw fatal;
        }
        return new Halt(culprit, Failure.of(new Call(logIndex, ordinal), what, cause, isUnattended));
    }

    /** Fires the timers that are due. */
    void fireTimers() {
        while (ledger.timers().nextDeadlineNanos() <= ledger.timeNanos()) {
            var timer = ledger.timers().first();
            ledger.cancel(timer.key());
            var unused = apply(timer.command(), true, null, 0, timer.key());
        }
    }

    /** Reports sessions that have ended to the machine. */
    void endSessions(List<Long> sessions) {
        for (long session : ledger.counters.isBinary ? sessions : List.<Long>of()) {
            if (begin() == null) {
                context.open(0);
                try {
                    quota.applied(1, 0);
                    guard.call(() -> {
                        machine.sessionEnded(session, context);
                        return true;
                    });
                } catch (RpcError ignored) {
                    log.debug("the machine has refused the end of session {}", session, ignored);
                } catch (Exception | Error failure) {
                    throw halt(
                            "sessionEnded",
                            "sessionEnded" + verbOf(failure) + " for session " + session,
                            failure,
                            true);
                } finally {
                    context.close();
                }
            }
        }
    }

    /**
     * Applies a command.
     * @param number its number among the commands of the entry, from 1
     *
     * @param isFromCodec see {@link Codecs#decodeCommand}
     * @param decoded the command, if it has been decoded already
     */
    Answer apply(int number, byte[] bytes, boolean isFromCodec, @Nullable C decoded, long session) {
        var suspect =
                ledger.counters.suspects.isEmpty() ? null : ledger.counters.suspects.get(new Call(logIndex, number));
        if (suspect != null) {
            return Answer.Refused.by(ErrorCode.ABORT, suspect.reason());
        }
        return apply(bytes, isFromCodec, decoded, session, null);
    }

    /** @param timer the key of the timer whose command it is, which has no session */
    private Answer apply(byte[] bytes, boolean isFromCodec, @Nullable C decoded, long session, @Nullable String timer) {
        var reason = begin();
        if (reason != null) {
            return Answer.Refused.by(ErrorCode.ABORT, reason);
        }
        C command;
        try {
            command = decoded != null ? decoded : codecs.decodeCommand(bytes, isFromCodec);
        } catch (Exception | Error failure) {
            throw halt(
                    "the codec of the commands",
                    "this program cannot decode a command" + originOf(timer),
                    failure,
                    timer != null);
        }
        context.open(session);
        try {
            boolean isTrial = quota.isExceeded() && quota.beginTrial(command, growthForTrial(command));
            var answer = guard.call(() -> answer(
                    machine,
                    command,
                    context,
                    codecs,
                    ledger.counters.format,
                    reporter,
                    timer == null ? digest : null));
            if (timer == null && answer instanceof Answer.Refused refused) {
                digest.addRefusal(context.index(), refused.code());
            }
            if (isTrial) {
                quota.endTrial(command);
            } else {
                quota.applied(1, bytes.length);
            }
            return answer;
        } catch (Exception | Error failure) {
            var culprit = "the command " + command.getClass().getSimpleName() + originOf(timer);
            throw halt(culprit, culprit + verbOf(failure), failure, timer != null);
        } finally {
            context.close();
        }
    }

    /** Only members above their quota ask, so a failure must have no effect on the command. The leader reports it. */
    private Growth growthForTrial(C command) {
        var growth = Attempt.of(() -> guard.call(() -> growthOf(machine, command)));
        growth.failure().ifPresent(failure -> reporter.threw("growthOf", failure));
        return growth.failure().isPresent() ? Growth.POSSIBLE : growth.get();
    }

    static String verbOf(Throwable failure) {
        return failure instanceof HungCall ? " has hung" : " has thrown";
    }

    private static String originOf(@Nullable String timer) {
        return timer == null ? "" : " of the timer \"" + LogText.truncate(timer) + "\"";
    }

    /** Returns the growth of a command. That of a machine on disk shows only at a commit, and so cannot be tried. */
    static <C> Growth growthOf(Machine<C, ?> machine, C command) {
        var growth = machine.isQuery(command) ? Growth.NONE : machine.growthOf(command);
        return growth == Growth.UNKNOWN && machine instanceof DiskMachine ? Growth.POSSIBLE : growth;
    }

    /**
     * Calls the machine, and returns its refusal, or its reply in a {@link Format}.
     *
     * @param digest receives the reply, if it is for the client of a command
     */
    static <C, R> Answer answer(
            Machine<C, R> machine,
            C command,
            Context<C, R> context,
            Codecs<C, R> codecs,
            int format,
            ExceptionReporter reporter,
            @Nullable ReplyDigest digest) {
        R reply;
        try {
            reply = machine.apply(command, context);
        } catch (RpcError refusal) {
            reporter.inspector().applies(machine, context.index(), command, refusal);
            return Answer.Refused.by(refusal.code(), refusal.text());
        }
        reporter.inspector().applies(machine, context.index(), command, reply);
        if (reply == null && !codecs.replyType().hasRawClass(Void.class)) {
            reporter.threw("the machine", new NullPointerException("its reply is null"));
            return unsendable("it is null");
        }
        try {
            var encoded = codecs.encodeReply(reply, format);
            if (encoded.length > codecs.replies().maxBytes()) {
                return unsendable("it is larger than " + codecs.replies().maxBytes() + " bytes");
            }
            if (digest != null) {
                digest.add(context.index(), reply, encoded);
            }
            return new Answer.Applied(context.index(), encoded);
        } catch (RuntimeException e) {
            reporter.threw("the codec of the replies", e);
            return unsendable(e instanceof IllegalArgumentException ? String.valueOf(e.getMessage()) : e.toString());
        }
    }

    private static Answer unsendable(String reason) {
        return Answer.Refused.by(ErrorCode.CRASH, "the command was applied, but its reply cannot be sent: " + reason);
    }
}
