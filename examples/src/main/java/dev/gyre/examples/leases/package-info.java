/**
 * Example: a lock service with leases, fencing tokens and watches. {@link dev.gyre.examples.leases.Locks} is the state
 * machine, and {@link dev.gyre.examples.leases.LockService} runs its servers and clients.
 */
package dev.gyre.examples.leases;
