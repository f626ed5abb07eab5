package dev.gyre.postgres;

import dev.gyre.core.library.Library;
import org.postgresql.util.DriverInfo;

/** The check that the JDBC driver can leave it to the source which positions of the log are confirmed. */
final class DriverVersion {
    private static final Library DRIVER = new Library(
            "PostgreSQL's JDBC driver", "42.7.6", "org.postgresql:postgresql", "42.7.15", "postgresql.version");

    private DriverVersion() {}

    /**
     * Checks the driver that Gyre's classes use.
     *
     * @throws IllegalStateException if it is too old; the message has the remedy
     */
    static void check() {
        try {
            // The compiler would replace a reference to this constant by the version that Gyre was built with.
            DRIVER.require(
                    "postgresql",
                    String.valueOf(DriverInfo.class.getField("DRIVER_VERSION").get(null)));
        } catch (ReflectiveOperationException e) {
            throw DRIVER.refusal("one that does not state its version");
        }
    }
}
