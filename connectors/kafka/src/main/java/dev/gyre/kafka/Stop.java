package dev.gyre.kafka;

import java.util.Optional;

/**
 * Why the consumer cannot continue in a partition. The {@link PartitionMonitor} decides what happens then.
 *
 * @param offset the offset that is next
 * @param loss how the log differs from what has been read, or empty if it merely lacks the offset
 * @param ifCompacted where to continue if the topic is compacted, which would explain the difference
 */
record Stop(long offset, Optional<String> loss, Optional<Position.At> ifCompacted) {
    Stop(long offset, Optional<String> loss) {
        this(offset, loss, Optional.empty());
    }
}
