package dev.gyre.testsupport;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a sweep that is too long for one part of the {@code soak} profile. With {@code -Dgyre.part}, the test runs in every
 * part, and {@link Seeds#forEach} and its variants run only that part's share of the seeds. The test must therefore not
 * check a coverage floor.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag(SeedDivider.TAG)
@ExtendWith(SeedDivider.class)
public @interface Divided {}
