/**
 * An ordinary job from files to files, written as each engine's manual suggests and timed as whole processes. Start with
 * {@link dev.gyre.bench.stream.job.JobBench}.
 */
@NullMarked
package dev.gyre.bench.stream.job;

import org.jspecify.annotations.NullMarked;
