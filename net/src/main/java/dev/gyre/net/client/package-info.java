/**
 * The implementation of {@code NetClient}. {@link dev.gyre.net.client.CallDispatcher} decides when a request is sent,
 * retried or given up, {@code NodeRouter} decides to which node, and {@code NodeConnection} speaks the protocol. All of
 * them run on the client's event loop, which the clients of replicas share.
 */
package dev.gyre.net.client;
