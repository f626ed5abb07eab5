/**
 * The model test of keyed operators. Each seed draws an input and a graph of operators, computes the output of every operator
 * with plain loops, runs the job under snapshots, kills and rescales, and compares.
 *
 * <p>All streams and tables have small numbers as values, so that any operator can follow any other. An operator must be exact,
 * including its timestamps, unless the job's status says that it or one before it has had records out of order. Its table must
 * then still have an unbroken chain of changes, and end with the right rows.
 */
@NullMarked
package dev.gyre.stream.model;

import org.jspecify.annotations.NullMarked;
