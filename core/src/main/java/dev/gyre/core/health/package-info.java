/**
 * The health model of a node, from which its readiness, liveness, problems and health metrics derive. See
 * {@link dev.gyre.core.health.Health}.
 */
@NullMarked
package dev.gyre.core.health;

import org.jspecify.annotations.NullMarked;
