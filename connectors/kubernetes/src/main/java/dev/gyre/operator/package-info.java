/**
 * The Kubernetes operator, which {@code docs/reference/kubernetes.md} describes. It is a program, and none of its
 * packages is API.
 *
 * <p>Start reading at {@link dev.gyre.operator.JobReconciler}, which observes a job, lets {@link
 * dev.gyre.operator.plan.Planner} choose one step, and carries it out.
 */
@NullMarked
package dev.gyre.operator;

import org.jspecify.annotations.NullMarked;
