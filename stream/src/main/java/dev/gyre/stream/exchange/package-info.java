/**
 * Internal. The exchange of records between the stages and workers of a job. This package is exported because the test
 * kits and the Flink connector use it. It remains compatible, but applications use {@link dev.gyre.stream.KeyedStream}
 * and the kits in {@link dev.gyre.stream.testing} instead.
 *
 * <p>A channel carries {@linkplain Item items} in order: batches of records, and in-band control items such as
 * watermarks and barriers. {@link KeyHash} and {@link Assignment} decide which worker receives a key, and an
 * {@link Intake} merges the channels that arrive at one stage. In names here, {@code epoch} means a watermark and
 * {@code frontier} the current watermark. Everything in this package is deterministic.
 */
package dev.gyre.stream.exchange;
