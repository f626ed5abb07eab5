/**
 * JSON encoding of records for logs, snapshots and other stored data, with the same type names and rules as messages.
 *
 * <pre>{@code
 * JsonRecords<Command> codec = JsonRecords.of(Command.class);
 * byte[] json = codec.encode(new Command.Put("a", 1)); // {"type":"put","key":"a","value":1}
 * Command command = codec.decode(json);
 * }</pre>
 *
 * <p>{@link dev.gyre.core.json.JsonRecords} encodes values such as commands. {@link dev.gyre.core.json.StateCodec}
 * encodes the state of a state machine and verifies that it can be restored exactly. Nodes use its binary encoding,
 * which {@code BinaryCodec} explains, on a copy that the {@code Freezer} takes.
 */
package dev.gyre.core.json;
