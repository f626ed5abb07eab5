package dev.gyre.stream.worker;

import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.operator.ArrivalClock;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.FrameOutput;
import java.util.TreeMap;

/**
 * A worker's role in keeping arrival times from running backwards in a rescale. When it has released its partitions, every
 * worker of the old assignment sends its time to every worker of the new one. The rescale is not committed, and so no
 * partition is resumed, until all have raised their clocks.
 */
final class ClockParticipant {
    private final int workerId;
    private final long generation;
    private final ArrivalClock clock;
    private final FrameOutput output;

    /** By worker, the version of the latest rescale for which it has sent its time. */
    private final TreeMap<Integer, Long> heard = new TreeMap<>();

    private long sentVersion;

    ClockParticipant(int workerId, long generation, ArrivalClock clock, FrameOutput output) {
        this.workerId = workerId;
        this.generation = generation;
        this.clock = clock;
        this.output = output;
    }

    void receive(int from, Frame.Clock frame) {
        clock.raiseTo(frame.time());
        heard.put(from, frame.version());
    }

    /**
     * Sends this worker's time unless it has done so, and returns whether it has all the others'. Call this once the
     * worker has finished moving its partitions and key groups.
     */
    boolean exchange(Rescale rescale) {
        var senders = rescale.from().workers();
        var receivers = rescale.to().workers();
        if (sentVersion < rescale.version() && senders.contains(workerId)) {
            sentVersion = rescale.version();
            for (int worker : receivers) {
                if (worker != workerId) {
                    output.send(worker, new Frame.Clock(generation, sentVersion, clock.time()));
                }
            }
        }
        return !receivers.contains(workerId)
                || senders.stream()
                        .allMatch(worker -> worker == workerId || heard.getOrDefault(worker, 0L) >= rescale.version());
    }
}
