package dev.gyre.formats;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The size of a {@link java.math.BigDecimal} in the schema that is derived from a record, as for Parquet and Avro. It also
 * applies to the elements of a list or a map. Without it, a decimal has 38 digits, of which 9 follow the point. A value that
 * does not fit is a bad record, and is never rounded.
 *
 * <pre>{@code
 * record Price(
 *         String product,
 *         @Decimal(precision = 12, scale = 2) BigDecimal amount) {}
 * }</pre>
 *
 * @since 0.3.0
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Decimal {
    /** Returns the number of digits, from 1 to 38. */
    int precision();

    /** Returns how many of the digits follow the point. */
    int scale();
}
