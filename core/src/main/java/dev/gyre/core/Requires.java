package dev.gyre.core;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares who may send a message. On a sealed interface it applies to each record that has no declaration of its own.
 *
 * <pre>{@code
 * sealed interface Msg {
 *     @Requires(Role.READ) record Get(String key) implements Msg {}
 *     @Requires(Role.WRITE) record Put(String key, String value) implements Msg {}
 *     @Requires(Role.MEMBER) record Gossip(List<String> keys) implements Msg {}
 * }
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Requires {
    /** Returns the role that the sender must have. */
    Role value();
}
