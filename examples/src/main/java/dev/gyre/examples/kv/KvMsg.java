package dev.gyre.examples.kv;

import dev.gyre.core.RefusesUnknownFields;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import java.util.Optional;

/** The requests and replies of the store. On the wire, a request looks like {@code {"type":"get","key":"a"}}. */
@Requires(Role.MEMBER)
public sealed interface KvMsg {
    /** Requests the value of a key. Fails with error 20 if the key does not exist. */
    @Requires(Role.READ)
    record Get(String key) implements KvMsg {}

    /** Sets the value of a key. */
    @Requires(Role.WRITE)
    record Put(String key, String value) implements KvMsg {}

    /**
     * Sets a key if it has the expected value or, if {@code expected} is empty, if it does not exist. Otherwise fails
     * with error 22.
     */
    @Requires(Role.WRITE)
    @RefusesUnknownFields
    record Cas(String key, Optional<String> expected, String value) implements KvMsg {}

    /** Removes a key. Removing a key that does not exist succeeds. */
    @Requires(Role.WRITE)
    record Delete(String key) implements KvMsg {}

    /** The reply to {@link Get}. */
    record Value(String value) implements KvMsg {}

    /** The reply to {@link Put}, {@link Cas} and {@link Delete}. */
    record Done() implements KvMsg {}
}
