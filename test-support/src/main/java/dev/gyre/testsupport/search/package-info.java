/**
 * The program behind {@code .ci/search}, which runs {@linkplain dev.gyre.testsupport.Sweep sweeps} on fresh seeds for a
 * given time.
 *
 * <p>A {@code Search} has one thread for each processor. The thread takes turns from the {@code Schedule}, and sends one
 * random seed after another to its {@code Worker}, a JVM with the class path of the sweep's module. There, {@code
 * WorkerMain} has JUnit run the whole test with that seed, as its replay command would. The worker is replaced after a
 * failure, so that neither an endless loop nor a full heap affects later seeds. The {@code Tally} counts the outcomes.
 */
@NullMarked
package dev.gyre.testsupport.search;

import org.jspecify.annotations.NullMarked;
