package dev.gyre.workloads.spec;

import dev.gyre.core.checker.kafka.KafkaRequest;

/**
 * An action of a {@code kafka} client.
 *
 * @param request a send, poll or assign; a poll with offsets first moves the client to them
 * @param newClient whether the client is replaced first
 * @param isFinal whether it is one of the operations at the end of the run
 */
record KafkaAction(KafkaRequest request, boolean newClient, boolean isFinal) {
    /** Creates an action that is not final. */
    KafkaAction(KafkaRequest request, boolean newClient) {
        this(request, newClient, false);
    }
}
