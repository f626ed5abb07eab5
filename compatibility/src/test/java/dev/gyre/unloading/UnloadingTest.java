package dev.gyre.unloading;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.ChildProcess;
import dev.gyre.testsupport.Slow;
import dev.gyre.unloading.PluginHost.Layout;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs applications as plug-ins of a {@link PluginHost}, and checks what remains after they have ended. */
@Slow
class UnloadingTest {
    /** Soft references are cleared at once, because the JDK has some to the record classes that it has last linked. */
    private static final String OPTIONS = "-XX:NativeMemoryTracking=summary -XX:SoftRefLRUPolicyMSPerMB=0";

    @TempDir
    private Path folder;

    @Test
    void jobLeavesNothingBehind() throws Exception {
        assertNothingIsLeft(run(JobPlugin.class, Layout.BUNDLED));
    }

    @Test
    void replicasAndTheirClientLeaveNothingBehind() throws Exception {
        var report = run(ReplicaPlugin.class, Layout.BUNDLED);

        assertThat(number(report, "direct bytes in use")).isGreaterThan(PluginHost.TOLERATED_BYTES);
        assertNothingIsLeft(report);
    }

    @Test
    void gyreInAParentLoaderDoesNotKeepTheClassesOfAJob() throws Exception {
        assertNothingIsLeft(run(JobPlugin.class, Layout.SHARED));
    }

    private String run(Class<?> plugin, Layout layout) throws Exception {
        try (var host = ChildProcess.java(
                folder.resolve("host.log"),
                Map.of("JDK_JAVA_OPTIONS", OPTIONS),
                PluginHost.class,
                plugin.getName(),
                layout.name(),
                folder.toString())) {
            host.await("the report", () -> host.log().contains(PluginHost.END));
            return host.log();
        }
    }

    private static void assertNothingIsLeft(String report) {
        assertThat(number(report, "threads in use")).isPositive();
        assertThat(number(report, "loaders left")).as("class loaders").isZero();
        assertThat(value(report, "threads left")).isEqualTo("[]");
        assertThat(number(report, "direct bytes left")).isLessThanOrEqualTo(PluginHost.TOLERATED_BYTES);
    }

    private static long number(String report, String name) {
        return Long.parseLong(value(report, name));
    }

    private static String value(String report, String name) {
        var start = name + ": ";
        return report.lines()
                .filter(line -> line.startsWith(start))
                .findFirst()
                .orElseThrow()
                .substring(start.length());
    }
}
