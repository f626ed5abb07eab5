/**
 * Serialization of the keys, state and records of a job.
 *
 * <p>Applications need few of these types. {@link Types} describes which classes a job can serialize. For any other
 * class, implement a {@link Codec}, using {@link BytesOut} and {@link BytesIn}, and register it where the job is built:
 *
 * <pre>{@code
 * flow.types(Charset.class, new CharsetCodec()).types(Upload.class);
 * }</pre>
 *
 * <p>{@link CodecException} reports bytes that cannot be read. The other public classes are internal: they are exported
 * for the engine and its connectors and remain compatible, but applications do not need them.
 *
 * <p>The set of types is closed. Serialized values name their type, but the name is only looked up among the registered
 * types, so no class is ever loaded because of the bytes. See {@code docs/reference/codecs.md} for a guide, and
 * {@code docs/design/formats.md} for the byte layout.
 */
@NullMarked
package dev.gyre.stream.codec;

import org.jspecify.annotations.NullMarked;
