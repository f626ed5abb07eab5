/** The job on tables of {@code bench/run stateful}: its records, its input, and its versions for Gyre and a plain loop. */
@NullMarked
package dev.gyre.bench.stateful.tables;

import org.jspecify.annotations.NullMarked;
