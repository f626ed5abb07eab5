package dev.gyre.net.channel;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NettyVersionTest {
    private static final String CHANNEL = "io/netty/channel/Channel.class";
    private static final String LOOP = "io/netty/channel/MultiThreadIoEventLoopGroup.class";

    @TempDir
    private Path folder;

    private URL jar(String versions, String... classFiles) throws IOException {
        var file = Files.createTempFile(folder, "with space", ".jar");
        try (var out = new ZipOutputStream(Files.newOutputStream(file))) {
            if (!versions.isEmpty()) {
                out.putNextEntry(new ZipEntry("META-INF/io.netty.versions.properties"));
                out.write(versions.getBytes(StandardCharsets.UTF_8));
            }
            for (var classFile : classFiles) {
                out.putNextEntry(new ZipEntry(classFile));
            }
        }
        return file.toUri().toURL();
    }

    private static void check(URL... jars) throws IOException {
        try (var loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
            NettyVersion.check(loader);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.1.118.Final", "4.2.0.RC1", "4.2.6.Final"})
    void olderVersionIsRefusedWithTheRemedy(String version) {
        assertThatIllegalStateException()
                .isThrownBy(() -> check(jar("netty-transport.version=" + version, CHANNEL, LOOP)))
                .withMessageContainingAll("netty-transport " + version, "<netty.version>", "ext['netty.version']");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.2.7.Final", "4.2.10.Final", "4.2.61.Final", "4.10.0.Final"})
    void laterVersionIsAcceptedBesideARelocatedOlderOne(String version) {
        assertThatCode(() -> check(
                        jar("netty-transport.version=4.1.100.Final", "shaded/" + CHANNEL),
                        jar("netty-transport.version=" + version, CHANNEL, LOOP)))
                .doesNotThrowAnyException();
    }

    @Test
    void oneOlderArtifactIsRefused() {
        assertThatIllegalStateException()
                .isThrownBy(() -> check(
                        jar("netty-transport.version=4.2.7.Final", CHANNEL, LOOP),
                        jar("netty-buffer.version=4.1.118.Final", "io/netty/buffer/ByteBuf.class")))
                .withMessageContaining("netty-buffer 4.1.118.Final");
    }

    @Test
    void jarWithoutVersionsIsJudgedByItsClasses() throws IOException {
        check(jar("", CHANNEL, LOOP));
        assertThatIllegalStateException()
                .isThrownBy(() -> check(jar("", CHANNEL)))
                .withMessageContaining("older than 4.2");
    }
}
