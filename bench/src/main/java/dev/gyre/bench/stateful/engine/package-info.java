/** The contract of an engine in the stateful benchmark, with the input and the measurements that all engines share. */
@NullMarked
package dev.gyre.bench.stateful.engine;

import org.jspecify.annotations.NullMarked;
