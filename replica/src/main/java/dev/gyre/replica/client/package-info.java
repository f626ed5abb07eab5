/** The client's side of the protocol: sessions and retries, as deterministic code on top of any transport. */
@NullMarked
package dev.gyre.replica.client;

import org.jspecify.annotations.NullMarked;
