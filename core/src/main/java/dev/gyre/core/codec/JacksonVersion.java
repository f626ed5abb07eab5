package dev.gyre.core.codec;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.core.json.PackageVersion;
import dev.gyre.core.library.Library;
import dev.gyre.core.log.SafeLogger;
import java.util.Optional;

/** Refuses a Jackson that is too old. A framework may select one, which would otherwise fail only in rare cases. */
final class JacksonVersion {
    /** {@link TrustedJson} needs {@code NumberTypeFP}. */
    private static final Library JACKSON =
            new Library("Jackson", "2.17", "com.fasterxml.jackson:jackson-bom", "2.22.4", "jackson-bom.version");

    private static final Version CORE = PackageVersion.VERSION;
    private static final Version DATABIND = com.fasterxml.jackson.databind.cfg.PackageVersion.VERSION;

    static {
        mismatch(CORE, DATABIND)
                .ifPresent(warning -> SafeLogger.of(JacksonVersion.class).warn(warning));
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
        JACKSON.require(version.getArtifactId(), version.toString());
    }
}
