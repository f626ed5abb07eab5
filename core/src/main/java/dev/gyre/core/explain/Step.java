package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One event of a recorded run, with everything that the node did in response. Steps are compared by identity. */
final class Step {
    enum Kind {
        START,
        RESTART,
        MESSAGE,
        TIMER,
        SYNC,
        /** A message, timer or sync of an embedded Raft group. */
        RAFT,
        /** Any other activity of a node, such as the completion of background work. */
        TASK,
        CRASH,
        FAULT
    }

    /** The position in the run, counted from 1. */
    int number;

    final long atNanos;

    /** The id of the node, or the empty string for a fault. */
    final String node;

    final List<Effect> effects = new ArrayList<>(0);
    Kind kind;

    /** The type of the received message, or a description of any other event. */
    String label;

    /** The changed fields. Those of a restart are relative to the state before the crash. */
    List<Change> changes = List.of();

    @Nullable Transmission received;

    /** The step that sent the message, set the timer or requested the sync. */
    @Nullable Step trigger;

    /** The lines that set the timer, if one fired. */
    List<SourceLine> timerSetAt = List.of();

    /** The steps that made or served the requests which this step serves or completes, without Gyre's steps in between. */
    final List<Step> causes = new ArrayList<>(0);

    /** The number of this step's requests whose outcomes the application has not got. */
    int openRequests;

    boolean hasFailedToSync;

    /** Whether a request of the application has failed or timed out in this step. */
    boolean hasFailedRequest;

    /** Whether the changes of the node's replicas only repeat those of an earlier step, here or on another node. */
    boolean isCatchingUp;

    /** Whether the node's earlier steps were not kept, so that the changes are its whole state. */
    boolean isFirstKept;

    /** Whether the event is one that a component of Gyre handles, rather than the user's code. */
    boolean isInternal;

    /** The time at which a fault ended. */
    long untilNanos = Long.MAX_VALUE;

    /** The steps whose writes had not been synced at the time of this crash. */
    List<Step> unsynced = List.of();

    Step(int number, long atNanos, String node, Kind kind, String label) {
        this.number = number;
        this.atNanos = atNanos;
        this.node = node;
        this.kind = kind;
        this.label = label;
    }

    List<Transmission> sent() {
        return effects.stream()
                .flatMap(effect -> Stream.ofNullable(effect.message()))
                .toList();
    }

    List<Effect> callbacks() {
        return effects.stream()
                .filter(effect -> effect.kind() == Effect.Kind.CALLBACK)
                .toList();
    }

    boolean has(Effect.Kind wanted) {
        return effects.stream().anyMatch(effect -> effect.kind() == wanted);
    }

    /** Returns whether one of this step's changes belongs to the summary of an embedded Raft group. */
    boolean isOfRaft(Change change) {
        return kind == Kind.RAFT && change.isOfRaft();
    }

    /** Returns whether this step receives a message, and only sets a timer to handle it later. */
    boolean defers() {
        return received != null
                && received.inReplyTo < 0
                && changes.isEmpty()
                && !effects.isEmpty()
                && effects.stream().allMatch(effect -> effect.kind() == Effect.Kind.TIMER);
    }

    /** Returns the step that has received the message which this one handles, if a timer lies between them; or else this one. */
    Step receiver() {
        return kind == Kind.TIMER && trigger != null && trigger.defers() ? trigger : this;
    }

    boolean isStart() {
        return kind == Kind.START || kind == Kind.RESTART;
    }

    /** Returns whether a running node takes this step. */
    boolean handlesEvent() {
        return !isStart() && kind != Kind.CRASH && kind != Kind.FAULT;
    }

    /** Returns whether this step tells a client that its request has succeeded. */
    boolean acknowledges() {
        return sent().stream().anyMatch(reply -> reply.isToClient() && !reply.type.equals("error"));
    }

    boolean involvesClient() {
        return (received != null && received.isFromClient()) || sent().stream().anyMatch(Transmission::isToClient);
    }

    /** Describes the event, such as <code>read {key: 1} from c2</code>. */
    String title() {
        return received == null ? label : received.summary() + " from " + received.src;
    }
}
