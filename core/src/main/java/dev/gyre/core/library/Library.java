package dev.gyre.core.library;

import java.io.IOException;
import java.net.URI;
import java.util.Arrays;
import java.util.Optional;
import java.util.Properties;

/**
 * A library that Gyre needs in some version or a later one. The application's build selects the version, and a framework such as
 * Spring Boot may select an older one, which would fail only when a rare path does not link.
 *
 * <p>An application that is merged into one jar may have lost the files that state a version. A check that reads one must
 * therefore also look for a class or a method that older versions lack.
 *
 * @param name the name of the library, for messages
 * @param oldest the oldest version that works, as numbers with dots
 * @param artifact the group and the name of the library's BOM, or of its only artifact
 * @param recommended the version that the remedy names
 * @param property the property by which Spring Boot selects the version
 */
public record Library(String name, String oldest, String artifact, String recommended, String property) {
    /**
     * Checks the version of one of the library's artifacts. A qualifier such as {@code .Final} is ignored, and a version without numbers passes.
     *
     * @throws IllegalStateException if it is too old; the message has the remedy
     */
    public void require(String artifactName, String version) {
        var found = numbers(version);
        if (found.length > 0 && Arrays.compare(found, numbers(oldest)) < 0) {
            throw refusal(artifactName + " " + version);
        }
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("[.-]", -1))
                .takeWhile(part -> part.matches("\\d{1,9}"))
                .mapToInt(Integer::parseInt)
                .toArray();
    }

    /** Returns the exception for an application that has {@code found}, such as {@code netty-buffer 4.1.118.Final}. */
    public IllegalStateException refusal(String found) {
        return new IllegalStateException("Gyre needs " + name + " " + oldest + " or later, but the application has "
                + found
                + ". With Spring Boot's parent POM, set the Maven property <" + property + ">" + recommended + "</"
                + property
                + ">; with its dependency management for Gradle, add extra[\"" + property + "\"] = \"" + recommended
                + "\" to build.gradle.kts, or ext['" + property + "'] = '" + recommended
                + "' to build.gradle. In any other build, put " + artifact + ":" + recommended
                + " first in the dependency management");
    }

    /**
     * Returns a version from a properties file in the jar that supplies a class, without loading that class. Other jars may have the
     * same file for a relocated copy of the library.
     *
     * @return empty if the class, the file or the key is missing
     */
    public static Optional<String> versionBeside(ClassLoader loader, String classFile, String file, String key) {
        var location = loader.getResource(classFile);
        if (location == null) {
            return Optional.empty();
        }
        var properties = new Properties();
        try {
            var connection = URI.create(location.toString().replace(classFile, file))
                    .toURL()
                    .openConnection();
            connection.setUseCaches(false); // a cached jar would stay open
            try (var in = connection.getInputStream()) {
                properties.load(in);
            }
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
        return Optional.ofNullable(properties.getProperty(key));
    }
}
