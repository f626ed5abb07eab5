/** The job on tables of {@code bench/run stateful}: its records, its input, and its version for Gyre. */
@NullMarked
package dev.gyre.bench.stateful.tables;

import org.jspecify.annotations.NullMarked;
