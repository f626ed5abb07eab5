package dev.gyre.examples.kv;

import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import java.util.Optional;

/** What clients ask the store, and its answers. On the wire, {@code {"type":"get","key":"a"}}. */
@Requires(Role.MEMBER)
public sealed interface KvMsg {
    /** Asks for a value. */
    @Requires(Role.READ)
    record Get(String key) implements KvMsg {}

    /** Sets a value. */
    @Requires(Role.WRITE)
    record Put(String key, String value) implements KvMsg {}

    /** Sets a value if it is now the expected one; without one, if there is none. */
    @Requires(Role.WRITE)
    record Cas(String key, Optional<String> expected, String value) implements KvMsg {}

    /** Removes a key; one that does not exist is removed already. */
    @Requires(Role.WRITE)
    record Delete(String key) implements KvMsg {}

    /** The answer to {@link Get}. */
    record Value(String value) implements KvMsg {}

    /** The answer to the others. */
    record Done() implements KvMsg {}
}
