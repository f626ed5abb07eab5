/** Counting by key on a real Kafka broker: how fast, and whether exactly once. */
@NullMarked
package dev.gyre.bench.kafka;

import org.jspecify.annotations.NullMarked;
