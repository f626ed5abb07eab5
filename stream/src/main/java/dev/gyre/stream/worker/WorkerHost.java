package dev.gyre.stream.worker;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The facilities of its node that a {@link Worker} needs for arrival times and asynchronous lookups. Other jobs use
 * neither.
 *
 * @param wallClock returns nanoseconds since 1970
 * @param wakeUps creates a trigger that any thread may run to have the worker stepped
 */
public record WorkerHost(LongSupplier wallClock, Supplier<Runnable> wakeUps) {}
