/**
 * Records as JSON, for what a node stores or wraps, with the same closed sets of types, names and rules as on the wire.
 * {@link dev.gyre.core.json.JsonRecords} encodes values, {@link dev.gyre.core.json.StateCodec} encodes states so that they
 * are restored exactly, and {@link dev.gyre.core.json.StateImage} compares states. Depends on the codec of messages;
 * deterministic.
 */
package dev.gyre.core.json;
