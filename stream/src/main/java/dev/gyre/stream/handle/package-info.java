/**
 * The control of a running job, wherever it runs. Start with {@link dev.gyre.stream.handle.JobHandle}.
 *
 * @since 0.3.0
 */
package dev.gyre.stream.handle;
