package dev.gyre.examples.released;

import dev.gyre.examples.released.Baseline.Artifact;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs written against a release still compile and link. {@code ConnectorApiTest} covers the connectors. */
class ApiTest {
    static List<Arguments> modules() throws Exception {
        return ApiComparison.cases(
                Artifact.CORE,
                Artifact.RAFT,
                Artifact.STREAM,
                Artifact.NET,
                Artifact.JUNIT,
                Artifact.ADMIN,
                Artifact.EXAMPLES);
    }

    @ParameterizedTest
    @MethodSource("modules")
    void allThatWasReleasedIsThere(Baseline release, Artifact artifact, @TempDir Path folder) throws Exception {
        ApiComparison.assertCompatible(release, artifact, folder);
    }
}
