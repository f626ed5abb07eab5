package dev.gyre.raft.storage;

import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Position;

/**
 * What a log had synced at some moment, and so what its node may have promised to others.
 *
 * @param number rises with each pledge
 * @param batch the last one that was synced
 * @param last where the log ended with it
 * @param lacksUpTo where the log ended before damage took a part of it that was not replaced yet; {@link Position#START} if nothing is missing
 * @param membersIndex no entry behind this one changes the members; {@link Long#MAX_VALUE} when that is not known
 */
record DurabilityPledge(
        long number, long batch, HardState hardState, Position last, Position lacksUpTo, long membersIndex) {
    /** Before the first batch. */
    static final DurabilityPledge NONE =
            new DurabilityPledge(0, 0, HardState.INITIAL, Position.START, Position.START, Long.MAX_VALUE);

    /** The next one. */
    DurabilityPledge next(long newBatch, HardState newHardState, Position newLast, Position newLacksUpTo) {
        return new DurabilityPledge(number + 1, newBatch, newHardState, newLast, newLacksUpTo, membersIndex);
    }

    /** The same, with what is known of changes of the members. */
    DurabilityPledge membersAt(long index) {
        return new DurabilityPledge(number, batch, hardState, last, lacksUpTo, index);
    }

    /** The end of all that was ever promised. */
    Position promised() {
        return lacksUpTo.isAtLeastAsUpToDateAs(last) ? lacksUpTo : last;
    }

    /** The later of two: terms only rise, and in one term a vote is given once. */
    static HardState later(HardState one, HardState other) {
        boolean isOtherLater = other.term() > one.term()
                || (other.term() == one.term() && one.votedFor().equals(HardState.NO_VOTE));
        return isOtherLater ? other : one;
    }
}
