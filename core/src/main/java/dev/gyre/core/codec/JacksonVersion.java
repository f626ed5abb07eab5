package dev.gyre.core.codec;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.core.json.PackageVersion;

/** Refuses a Jackson that is too old. A framework may select one, which would otherwise fail only in rare cases. */
final class JacksonVersion {
    /** The oldest minor version of Jackson 2 that works: {@link TrustedJson} needs its {@code NumberTypeFP}. */
    private static final int OLDEST_MINOR = 17;

    private JacksonVersion() {}

    /**
     * Checks the Jackson of this process.
     *
     * @throws IllegalStateException if it is too old
     */
    static void check() {
        check(PackageVersion.VERSION);
        check(com.fasterxml.jackson.databind.cfg.PackageVersion.VERSION);
    }

    static void check(Version version) {
        if (version.getMinorVersion() < OLDEST_MINOR) {
            throw new IllegalStateException(
                    "Gyre needs Jackson 2." + OLDEST_MINOR + " or later, but the application has "
                            + version.getArtifactId() + " " + version
                            + ". Import a later com.fasterxml.jackson:jackson-bom; with"
                            + " Spring Boot 3, set the property jackson-bom.version");
        }
    }
}
