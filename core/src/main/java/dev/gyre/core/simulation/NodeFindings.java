package dev.gyre.core.simulation;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Problem;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.StorageException;
import dev.gyre.core.audit.RunAudit;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.LocalMessage;
import dev.gyre.core.explain.Inspector;
import dev.gyre.core.log.LogText;
import dev.gyre.core.loop.RemoteCalls;
import dev.gyre.core.types.Origin;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the events of one node into findings, and decides which of them fail the run. A finding fails it only if no correct
 * service could have caused it under the faults so far. Not thread-safe.
 */
final class NodeFindings {
    private final String node;
    private final Timeline timeline;
    private final RunAudit audit;
    private final Consumer<Throwable> failures;
    private boolean hadDiskFault;

    NodeFindings(String node, Timeline timeline, Consumer<Throwable> failures) {
        this.node = node;
        this.timeline = timeline;
        this.audit = timeline.audit();
        this.failures = failures;
    }

    private void add(Problem problem, String subject, boolean isUnexplained, @Nullable Throwable cause) {
        audit.report(LogText.problem(problem), subject, isUnexplained, cause).ifPresent(failures);
    }

    /** Adds the finding of a component. Its text may have data, so those of one code count as one. */
    void found(Problem problem) {
        add(
                problem,
                problem.code().equals(Problem.UNCLASSIFIED) ? problem.text() : "",
                problem.is(SimulationProblem.SNAPSHOTS_DIFFER),
                null);
    }

    void received(Letter letter, int incarnation) {
        if (letter.isRequest()) {
            audit.requests()
                    .received(
                            letter.src(),
                            letter.msgId().getAsLong(),
                            letter.type(),
                            node,
                            incarnation,
                            timeline.nowNanos());
        }
    }

    void sending(Letter letter, int incarnation) {
        if (letter.inReplyTo().isPresent()) {
            audit.requests()
                    .replied(letter.dest(), letter.inReplyTo().getAsLong(), letter.payload(), node, incarnation)
                    .ifPresent(second -> add(
                            SimulationProblem.REQUEST_ANSWERED_TWICE.problem(second.description()),
                            second.type(),
                            second.contradicts(),
                            null));
        }
    }

    /**
     * A client's message is the test's own, and the sender of a request learns of a refusal, although one between roles shows that they do not fit. Gyre's protocols expect that a
     * node may not take part in them, as when they look for the members of a group.
     */
    void refused(IncomingMessage message, ErrorCode code, String reason) {
        boolean isMalformed = code.equals(ErrorCode.MALFORMED_REQUEST);
        boolean isLost = code.equals(ErrorCode.NOT_SUPPORTED)
                && (message.msgId().isEmpty() || audit.hasRoles())
                && !audit.hasUpgrade()
                && !isFromGyre(message);
        var sender = RemoteCalls.nodeOf(message.src());
        var kind = isMalformed ? SimulationProblem.MESSAGE_MALFORMED : SimulationProblem.MESSAGE_REFUSED;
        add(
                kind.problem(node + (isMalformed ? " could not read" : " refused") + " a \"" + message.type()
                        + "\" message from " + sender + ": " + reason),
                message.type(),
                (isMalformed || isLost) && !IncomingMessage.isReservedId(sender),
                null);
    }

    private static boolean isFromGyre(IncomingMessage message) {
        return message instanceof LocalMessage local
                && Origin.of(local.payload().getClass()) == Origin.GYRE;
    }

    /** Adds the finding that the callback at a source line has led to a successful reply without reading its outcome. */
    void outcomeIgnored(String place) {
        add(
                SimulationProblem.OUTCOME_IGNORED.problem(place + ": the callback never reads its outcome, so " + node
                        + " replies with a success even after a failure. Use andThen, whenOk or"
                        + " network.reply(message, promise), or examine the outcome, and each one of Promise.all"),
                place,
                true,
                null);
    }

    void threw(String what, Throwable failure) {
        survived(what, failure, true);
    }

    void backgroundFailed(Throwable failure) {
        survived("background work", failure, Inspector.isBug(failure));
    }

    private void survived(String what, Throwable failure, boolean isUnexplained) {
        var place = UserFrames.of(failure).stream().findFirst().map(frame -> " at " + frame);
        add(
                SimulationProblem.EXCEPTION_SURVIVED.problem(
                        what + " threw " + LogText.line(failure.toString()) + " on " + node + place.orElse("")),
                failure.getClass().getName() + place.orElse(""),
                isUnexplained,
                failure);
    }

    /** Takes note of a fault after which the node may find its disk unusable, however much later. */
    void diskFault() {
        hadDiskFault = true;
    }

    void stopped(StorageException failure) {
        if (!hadDiskFault) {
            add(
                    SimulationProblem.STOP_UNEXPLAINED.problem(
                            node + " stopped, although no fault had struck its disk: " + failure.getMessage()),
                    failure.kind().name(),
                    true,
                    failure);
        }
    }
}
