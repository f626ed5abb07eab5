package dev.gyre.core;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a request in which a misspelt field would change the meaning, because a component is optional. A client that
 * sends a field which the record does not have gets {@link ErrorCode#MALFORMED_REQUEST}, and the service does not see the
 * request. Without this annotation such fields are ignored, which lets newer clients talk to older nodes.
 *
 * <pre>{@code
 * @RefusesUnknownFields
 * record Cas(String key, Optional<String> expected, String value) implements KvMsg {}
 * }</pre>
 *
 * <p>Only the fields of the request itself are checked, and not those of nested records.
 *
 * @since 0.3.0
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RefusesUnknownFields {}
