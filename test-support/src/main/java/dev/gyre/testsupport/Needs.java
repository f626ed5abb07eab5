package dev.gyre.testsupport;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test that starts external programs. It counts as {@link Slow}, and is skipped if one of them is not installed.
 * The build lists skipped tests at its end, and fails in CI if there are any.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Slow
@ExtendWith(ProgramCondition.class)
public @interface Needs {
    /** Returns the programs that the test needs. */
    Program[] value();
}
