/**
 * The node's end of the client protocol: JSON requests come in, and replies go back to the connection of their request.
 *
 * <p>{@link dev.gyre.net.gateway.ClientGateway} knows all connected clients and passes their requests to the node,
 * whether they use JSON lines or HTTP. {@link dev.gyre.net.gateway.ClientEndpoint} serves JSON lines and the
 * frames of {@code NetClient} on the network threads or, for a few busy clients, on the node's thread, and {@link dev.gyre.net.gateway.ReplyWriter} encodes replies on the node's thread.
 */
package dev.gyre.net.gateway;
