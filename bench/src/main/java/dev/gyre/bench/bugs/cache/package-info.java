/** Gateways with caches in front of a store, and mistakes in keeping those coherent. */
@NullMarked
package dev.gyre.bench.bugs.cache;

import org.jspecify.annotations.NullMarked;
