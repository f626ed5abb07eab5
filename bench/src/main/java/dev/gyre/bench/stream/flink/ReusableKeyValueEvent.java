package dev.gyre.bench.stream.flink;

/** A record that is used again and again. */
final class ReusableKeyValueEvent {
    long key;
    long value;
}
