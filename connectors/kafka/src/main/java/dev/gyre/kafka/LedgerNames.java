package dev.gyre.kafka;

import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * The names of the ledgers of one job: the sink's prefix, the id of the job's cluster, the generation and a random part.
 * Where the job has no such id, a name has only the prefix and the random part, and earlier generations are not found.
 */
record LedgerNames(String prefix, Optional<String> clusterId, long generation) {
    private static final Pattern GENERATION = Pattern.compile("(\\d{1,18})-.+");

    String newName() {
        return prefix + clusterId.map(id -> "-" + id + "-" + generation).orElse("") + "-" + Uuid.randomUuid();
    }

    /** Returns whether a group is the ledger of an earlier generation of this job. */
    boolean isEarlier(String group) {
        return clusterId
                .map(id -> prefix + "-" + id + "-")
                .filter(group::startsWith)
                .map(start -> GENERATION.matcher(group.substring(start.length())))
                .filter(rest -> rest.matches() && Long.parseLong(rest.group(1)) < generation)
                .isPresent();
    }
}
