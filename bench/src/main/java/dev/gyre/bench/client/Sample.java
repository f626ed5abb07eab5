package dev.gyre.bench.client;

import java.io.Serializable;

/** One measured value. */
record Sample(Row row, Quantity quantity, double value) implements Serializable {}
