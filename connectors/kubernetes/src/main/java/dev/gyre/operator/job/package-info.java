/** The operator's client for the nodes of a job. */
@NullMarked
package dev.gyre.operator.job;

import org.jspecify.annotations.NullMarked;
