/**
 * Internal. The faults that have a name, and the {@link dev.gyre.core.nemesis.Nemesis} that schedules them, for
 * scenarios, workloads and processes alike. The code is deterministic: it takes time from an agenda and random numbers
 * from seeded streams, and acts on nodes through a {@link dev.gyre.core.nemesis.FaultTarget}.
 */
package dev.gyre.core.nemesis;
