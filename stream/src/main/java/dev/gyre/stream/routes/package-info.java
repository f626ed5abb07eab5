/**
 * Internal: the HTTP routes of a job, without any HTTP engine. {@link dev.gyre.stream.routes.JobRoutes} is the table that a
 * {@code JobServer} and the nodes of a cluster serve, and {@link dev.gyre.stream.routes.RemoteJob} is its client.
 */
package dev.gyre.stream.routes;
