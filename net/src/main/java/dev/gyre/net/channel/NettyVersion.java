package dev.gyre.net.channel;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * The check that the application has brought a version of Netty with which Gyre works. It loads no class of Netty, so
 * that it can run before anything fails to link.
 *
 * <p>Each version is read from the jar that supplies the classes. Netty's own {@code Version.identify} would also
 * report the relocated copies inside other libraries. An application that is merged into one jar may have lost the
 * versions, and is then only checked for a class that Netty 4.1 lacks.
 */
public final class NettyVersion {
    private static final String OLDEST = "4.2.7";
    private static final String RECOMMENDED = "4.2.21.Final";
    private static final Pattern UNSUPPORTED = Pattern.compile("4\\.([01]|2\\.[0-6])(\\..*)?");
    private static final String VERSIONS_FILE = "META-INF/io.netty.versions.properties";
    private static final String CLASS_SINCE_4_2 = "io/netty/channel/ManualIoEventLoop.class";

    /** An artifact of Netty, and a class that all of its versions have. */
    private record Artifact(String name, String classFile) {}

    private static final List<Artifact> ARTIFACTS = List.of(
            new Artifact("netty-transport", "io/netty/channel/Channel.class"),
            new Artifact("netty-common", "io/netty/util/NetUtil.class"),
            new Artifact("netty-buffer", "io/netty/buffer/ByteBuf.class"),
            new Artifact("netty-handler", "io/netty/handler/ssl/SslHandler.class"),
            new Artifact("netty-codec-http", "io/netty/handler/codec/http/HttpRequest.class"));

    private static volatile boolean isChecked;

    private NettyVersion() {}

    /**
     * Checks the Netty that Gyre's classes use. Any thread may call this.
     *
     * @throws IllegalStateException if it is too old; the message has the remedy
     */
    public static void check() {
        if (!isChecked) {
            check(Objects.requireNonNull(NettyVersion.class.getClassLoader()));
            isChecked = true;
        }
    }

    static void check(ClassLoader loader) {
        for (var artifact : ARTIFACTS) {
            var version = Optional.ofNullable(loader.getResource(artifact.classFile()))
                    .flatMap(location -> versionAt(location, artifact));
            if (version.isPresent() && UNSUPPORTED.matcher(version.get()).matches()) {
                throw refusal(artifact.name() + " " + version.get());
            }
        }
        if (loader.getResource(CLASS_SINCE_4_2) == null) {
            throw refusal("a Netty older than 4.2, or none");
        }
    }

    private static Optional<String> versionAt(URL classFile, Artifact artifact) {
        var versions = new Properties();
        try {
            var file = URI.create(classFile.toString().replace(artifact.classFile(), VERSIONS_FILE));
            var connection = file.toURL().openConnection();
            connection.setUseCaches(false); // a cached jar would stay open
            try (var in = connection.getInputStream()) {
                versions.load(in);
            }
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
        return Optional.ofNullable(versions.getProperty(artifact.name() + ".version"));
    }

    private static IllegalStateException refusal(String found) {
        return new IllegalStateException(
                "gyre-net needs Netty " + OLDEST + " or later, but the application has " + found
                        + ". With Spring Boot's parent POM, set the Maven property <netty.version>" + RECOMMENDED
                        + "</netty.version>; with its dependency management for Gradle, add extra[\"netty.version\"] = \""
                        + RECOMMENDED + "\" to build.gradle.kts, or ext['netty.version'] = '" + RECOMMENDED
                        + "' to build.gradle. In any other build, import io.netty:netty-bom:" + RECOMMENDED
                        + " before other BOMs");
    }
}
