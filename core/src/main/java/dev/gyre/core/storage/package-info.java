/** A log that keeps the state of a service in the node's {@link dev.gyre.core.Storage}. */
package dev.gyre.core.storage;
