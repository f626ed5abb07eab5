package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DriverVersionTest {
    record Item(int id) {}

    @Test
    void olderDriverIsRefusedWithTheRemedy(@TempDir Path folder) throws Exception {
        var source = Files.writeString(
                folder.resolve("DriverInfo.java"),
                "package org.postgresql.util; public class DriverInfo { public static final String DRIVER_VERSION = \"42.7.5\"; }");
        Objects.requireNonNull(ToolProvider.getSystemJavaCompiler())
                .run(System.in, System.out, System.err, "-proc:none", "-d", folder.toString(), source.toString());
        var connector = PostgresSource.class.getProtectionDomain().getCodeSource();
        URL[] first = {folder.toUri().toURL(), connector.getLocation()};

        try (var loader = new URLClassLoader(first, getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                boolean isOwn = findResource(name.replace('.', '/') + ".class") != null;
                return isOwn && findLoadedClass(name) == null ? findClass(name) : super.loadClass(name, resolve);
            }
        }) {
            var changes = loader.loadClass(PostgresSource.class.getName())
                    .getMethod("changes", String.class, String.class, Class.class, String.class);

            assertThatThrownBy(() -> changes.invoke(null, "jdbc:postgresql:shop", "t", Item.class, "shop"))
                    .cause()
                    .hasMessageContainingAll("postgresql 42.7.5", "<postgresql.version>");
        }
    }
}
