package dev.gyre.core;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A marker for code that is public only because other packages of Gyre need it. Applications should not use it: it is
 * left out of the Javadoc and the manual, and its contract is written for Gyre's own callers.
 *
 * <p>On a type, the marker also covers the members and nested types. On a package, it covers all types that are not on
 * the list of supported types. See {@code docs/reference/api.md} for that list and for the compatibility promise.
 *
 * @since 0.3.0
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.PACKAGE, ElementType.TYPE, ElementType.CONSTRUCTOR, ElementType.METHOD, ElementType.FIELD})
public @interface Internal {}
