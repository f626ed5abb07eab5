package dev.gyre.postgres;

import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.Slow;

/** Runs the tests of synchronous replication on PostgreSQL 18. */
@Slow
class SynchronousStandby18Test extends SynchronousStandbyTest {
    @Override
    Program version() {
        return Program.POSTGRES_18;
    }
}
