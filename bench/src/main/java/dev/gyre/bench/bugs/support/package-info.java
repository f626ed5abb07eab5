/** The switch that plants a bug, the journal in which the services keep their state, and the clients' operations. */
@NullMarked
package dev.gyre.bench.bugs.support;

import org.jspecify.annotations.NullMarked;
