/** A multi-version store with the transactions of Percolator, and mistakes in that protocol. */
@NullMarked
package dev.gyre.bench.bugs.percolator;

import org.jspecify.annotations.NullMarked;
