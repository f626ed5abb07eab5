/** The decisions of the operator, as pure functions of an {@link dev.gyre.operator.plan.Observation}. */
@NullMarked
package dev.gyre.operator.plan;

import org.jspecify.annotations.NullMarked;
