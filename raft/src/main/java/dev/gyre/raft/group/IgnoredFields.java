package dev.gyre.raft.group;

import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftProblem;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * The report that this node has applied an entry without one of its values. That is how an old program reads an optional
 * component that a newer one has added. It may be harmless, so the entry is not refused.
 */
final class IgnoredFields {
    private static final Logger log = SafeLogger.of(IgnoredFields.class);

    private final String self;
    private final RaftOptions<?> options;
    private Optional<Problem> problem = Optional.empty();

    IgnoredFields(String self, RaftOptions<?> options) {
        this.self = self;
        this.options = options;
    }

    /** Examines an entry that is being delivered. Only the first such value is reported. */
    void delivered(byte[] entry) {
        var unread = problem.isEmpty() ? options.codec().unreadIn(entry) : Optional.<String>empty();
        if (unread.isPresent()) {
            problem = Optional.of(RaftProblem.ENTRY_FIELD_IGNORED.problem(self + " has applied an entry with "
                    + unread.get() + ". If other nodes read it, upgrade this node and start it on an empty folder."
                    + " If it was removed on purpose, name it in @JsonIgnoreProperties on the class"));
            log.warn("{} {}: {}", self, options.group(), problem.get());
        }
    }

    /** Takes note that a snapshot has replaced the state. */
    void restored() {
        problem = Optional.empty();
    }

    Optional<Problem> problem() {
        return problem;
    }
}
