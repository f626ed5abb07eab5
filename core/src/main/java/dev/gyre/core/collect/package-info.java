/**
 * Maps for large replicated states: {@link dev.gyre.core.collect.FreezableMap} and {@link
 * dev.gyre.core.collect.FreezableSortedMap}. A machine that keeps its data in them continues to apply commands while its
 * snapshot is written.
 *
 * @since 0.4.0
 */
package dev.gyre.core.collect;
