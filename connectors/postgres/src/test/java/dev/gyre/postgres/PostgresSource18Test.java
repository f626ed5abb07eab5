package dev.gyre.postgres;

import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.Slow;

/** Runs the tests of the source on PostgreSQL 18. */
@Slow
class PostgresSource18Test extends PostgresSourceTest {
    @Override
    Program version() {
        return Program.POSTGRES_18;
    }
}
