package dev.gyre.stream.node;

import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.ProgramDescription;
import java.util.function.IntSupplier;

/**
 * The incarnation number under which this node's worker is registered with the coordinator.
 *
 * <p>The first incarnation begins when the node has applied all entries from before its start, and is numbered higher
 * than any earlier one. So no decision that is replayed from the log can be addressed to it. If the coordinator
 * declares the worker lost while its process is still running, the worker continues under the next number.
 *
 * <p>An earlier process of this node may have asked for the same number just before it ended, and be registered after
 * this one has begun. Such a registration counts only if it describes this process's program.
 */
final class WorkerIncarnation {
    private final ControlState state;
    private final IntSupplier workerId;
    private final ProgramDescription program;
    /** 0 until {@link #begin} is called. */
    private long number;

    private boolean wasRegistered;

    WorkerIncarnation(ControlState state, IntSupplier workerId, ProgramDescription program) {
        this.program = program;
        this.state = state;
        this.workerId = workerId;
    }

    /** Returns the number of the current incarnation, or 0 before {@link #begin}. */
    long number() {
        return number;
    }

    boolean hasBegun() {
        return number > 0;
    }

    /**
     * Begins the first incarnation.
     *
     * @param nowNanos is the lower bound of the number. On most hosts it rises across restarts, which distinguishes
     *     delayed messages of an earlier process that never got registered
     */
    void begin(long nowNanos) {
        number = Math.max(nowNanos, lastRegistered() + 1);
    }

    private long lastRegistered() {
        return state.incarnation(workerId.getAsInt()).orElse(0L);
    }

    /**
     * Begins the next incarnation if this one was declared lost or is superseded by another registration, and returns
     * whether it did.
     */
    boolean renew() {
        boolean isOver =
                hasBegun() && lastRegistered() >= number && !(isRegistered() && state.isAlive(workerId.getAsInt()));
        if (isOver) {
            number = lastRegistered() + 1;
        }
        return isOver;
    }

    /** Returns whether this incarnation is the registered one. */
    boolean isRegistered() {
        return hasBegun() && lastRegistered() == number && state.hasProgram(workerId.getAsInt(), program);
    }

    /** Returns true once: on the first call after this process has been registered. */
    boolean isFirstRegistration() {
        boolean isFirst = !wasRegistered && isRegistered();
        wasRegistered |= isFirst;
        return isFirst;
    }
}
