package dev.gyre.workloads.spec;

import dev.gyre.core.checker.kafka.KafkaReply;
import dev.gyre.core.checker.kafka.KafkaRequest;

/**
 * A request of a {@code kafka} client with its reply.
 *
 * @param asked the request; for a poll with the offsets from which it read
 * @param reply the reply; for an assign the committed offsets, unless a stored history lacks them
 */
record AnsweredKafkaRequest(KafkaRequest asked, KafkaReply reply) {}
