package dev.gyre.core.codec;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.core.json.PackageVersion;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Refuses a Jackson that is too old. A framework may select one, which would otherwise fail only in rare cases. */
final class JacksonVersion {
    /** The oldest minor version of Jackson 2 that works: {@link TrustedJson} needs its {@code NumberTypeFP}. */
    private static final int OLDEST_MINOR = 17;

    private static final Version CORE = PackageVersion.VERSION;
    private static final Version DATABIND = com.fasterxml.jackson.databind.cfg.PackageVersion.VERSION;

    static {
        mismatch(CORE, DATABIND)
                .ifPresent(
                        warning -> LoggerFactory.getLogger(JacksonVersion.class).warn(warning));
    }

    private JacksonVersion() {}

    /**
     * Checks the Jackson of this process.
     *
     * @throws IllegalStateException if it is too old
     */
    static void check() {
        check(CORE);
        check(DATABIND);
    }

    /** Returns a warning if the artifacts may not fit together. They are not refused, because some such pairs work. */
    static Optional<String> mismatch(Version core, Version databind) {
        return core.getMinorVersion() >= databind.getMinorVersion()
                ? Optional.empty()
                : Optional.of(
                        "jackson-core " + core + " is older than jackson-databind " + databind
                                + ", which can cause a NoSuchMethodError. Import com.fasterxml.jackson:jackson-bom to align them");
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
