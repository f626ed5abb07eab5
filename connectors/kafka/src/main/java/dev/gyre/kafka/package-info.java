/**
 * Apache Kafka topics as sources and sinks of a job. Start with {@link dev.gyre.kafka.KafkaSource} and
 * {@link dev.gyre.kafka.KafkaSink}.
 *
 * <p>This job counts the words of one topic into another, exactly once:
 *
 * <pre>{@code
 * flow -> flow.source("lines", KafkaSource.topics(servers, lines).values(StringDeserializer::new))
 *         .<String>flatMap((line, out) -> List.of(line.split(" ")).forEach(out::emit))
 *         .keyBy("word", word -> word)
 *         .fold("count", 0L, (count, word) -> count + 1)
 *         .entries()
 *         .sink(
 *                 "counts",
 *                 KafkaSink.entries(servers, counts, StringSerializer::new, LongSerializer::new)));
 * }</pre>
 *
 * <p>The connector uses Kafka's own client, and calls it on threads of its own so that workers do not block on brokers.
 * It uses real threads and clocks, and therefore cannot run in a simulation. See
 * {@code docs/reference/connectors/kafka.md}.
 */
@NullMarked
package dev.gyre.kafka;

import org.jspecify.annotations.NullMarked;
