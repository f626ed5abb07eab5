/** Brokers that write a log to storage nodes in the manner of BookKeeper, and mistakes in that protocol. */
@NullMarked
package dev.gyre.bench.bugs.ledger;

import org.jspecify.annotations.NullMarked;
