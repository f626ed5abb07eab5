package dev.gyre.core.host.realtime;

import dev.gyre.core.types.ValueWeight;
import java.util.concurrent.ThreadLocalRandom;

/** The heap that is charged for a message whose payload is passed by reference. */
public final class PayloadWeight {
    /**
     * The sampling unit. Accounting for a small message would cost more than delivering it, so smaller messages are
     * charged this weight with a proportional probability, such as 1 in 32 for 128 bytes.
     */
    static final int GRAIN_BYTES = InboxMemory.LIGHT_BYTES;

    /** The size of a message, or of a client's send task, without the payload. */
    private static final int ENVELOPE_BYTES = 128;

    private PayloadWeight() {}

    /**
     * Returns the weight to charge for a message with this payload. For small messages it is random, usually 0, and
     * correct on average.
     */
    public static int sample(Object payload) {
        long bytes = ENVELOPE_BYTES + ValueWeight.roughly(payload);
        if (bytes < GRAIN_BYTES) {
            return ThreadLocalRandom.current().nextInt(GRAIN_BYTES) < bytes ? GRAIN_BYTES : 0;
        }
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }
}
