/**
 * The policy that derives a number of workers from a job's metrics. Start with
 * {@link dev.gyre.stream.autoscale.AutoscalerSettings} to have a job scale itself, or with
 * {@link dev.gyre.stream.autoscale.Autoscaler} to scale one from outside. See {@code docs/reference/autoscaling.md}.
 */
package dev.gyre.stream.autoscale;
