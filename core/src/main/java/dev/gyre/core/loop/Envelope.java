package dev.gyre.core.loop;

/**
 * A message of Gyre's own that carries requests of a public protocol in another form, for example in a batch.
 *
 * <p>An application's {@link dev.gyre.core.Authorizer} knows only the public requests, so it is not asked about the
 * envelope. The service must pass each of them through its {@link Gate} instead, before it does anything else.
 */
public interface Envelope {}
