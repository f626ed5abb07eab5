/**
 * Runs a Gyre service as a server on a real network, and calls it from Java.
 *
 * <p>There are two ways to start a server. A program whose {@code main} calls
 * {@link dev.gyre.core.host.Node#run Node.run} becomes one when it is started with {@code --listen} and has this module
 * among its dependencies. An application that has a {@code main} of its own embeds a {@link dev.gyre.net.NetNode},
 * which it configures with {@link dev.gyre.net.NetSettings} and {@link dev.gyre.net.NetOptions}. The service is the
 * same class in both cases, and the same that runs in the simulator.
 *
 * <p>Other programs call the service with a {@link dev.gyre.net.NetClient}, or by sending JSON over TCP or HTTP. The
 * examples in this package use a counter:
 *
 * <pre>{@code
 * sealed interface Msg {}
 *
 * record Add(long delta) implements Msg {}
 *
 * record Get() implements Msg {}
 *
 * record Total(long value) implements Msg {}
 *
 * static final class Counter implements Service<Msg, Void> {
 *     private long total;
 *
 *     @Override
 *     public void step(Event<Msg, Void> event, Network<Msg> network) {
 *         if (event instanceof Event.Received<Msg, Void>(var request)) {
 *             if (request.payload() instanceof Add(var delta)) {
 *                 total += delta;
 *             }
 *             network.reply(request, new Total(total));
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>This starts a node on a free port and calls it over TCP:
 *
 * <pre>{@code
 * try (var node = NetNode.start(NetSettings.of("n0"), Msg.class, Counter::new);
 *         var client = NetClient.to(node.address().toString(), Msg.class)) {
 *     Msg reply = client.call(new Add(5), Duration.ofSeconds(10)).join().orThrow();
 *     // …
 * }
 * }</pre>
 *
 * <p>The manual describes the protocol in {@code docs/reference/network.md}, and TLS and authentication in
 * {@code docs/reference/security.md}.
 */
package dev.gyre.net;
