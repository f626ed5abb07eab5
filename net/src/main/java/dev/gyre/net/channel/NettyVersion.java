package dev.gyre.net.channel;

import dev.gyre.core.library.Library;
import java.util.List;
import java.util.Objects;

/**
 * The check that the application has brought a version of Netty with which Gyre works. It loads no class of Netty, so
 * that it can run before anything fails to link.
 *
 * <p>Each version is read from the jar that supplies the classes. Netty's own {@code Version.identify} would also
 * report the relocated copies inside other libraries. An application that is merged into one jar may have lost the
 * versions, and is then only checked for a class that Netty 4.1 lacks.
 */
public final class NettyVersion {
    private static final Library NETTY =
            new Library("Netty", "4.2.7", "io.netty:netty-bom", "4.2.21.Final", "netty.version");
    private static final String VERSIONS_FILE = "META-INF/io.netty.versions.properties";

    /** Both nodes and clients use this class, so a build that drops unused classes keeps it. */
    private static final String CLASS_SINCE_4_2 = "io/netty/channel/MultiThreadIoEventLoopGroup.class";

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
            Library.versionBeside(loader, artifact.classFile(), VERSIONS_FILE, artifact.name() + ".version")
                    .ifPresent(version -> NETTY.require(artifact.name(), version));
        }
        if (loader.getResource(CLASS_SINCE_4_2) == null) {
            throw NETTY.refusal("a Netty older than 4.2, or none");
        }
    }
}
