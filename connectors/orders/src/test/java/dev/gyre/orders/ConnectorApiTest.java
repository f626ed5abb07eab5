package dev.gyre.orders;

import dev.gyre.examples.released.ApiComparison;
import dev.gyre.examples.released.Baseline;
import dev.gyre.examples.released.Baseline.Artifact;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs written against a released connector still compile and link. Only this module depends on all three. */
class ConnectorApiTest {
    static List<Arguments> connectors() throws Exception {
        return ApiComparison.cases(Artifact.KAFKA, Artifact.JDBC, Artifact.FLINK);
    }

    @ParameterizedTest
    @MethodSource("connectors")
    void allThatWasReleasedIsThere(Baseline release, Artifact artifact, @TempDir Path folder) throws Exception {
        ApiComparison.assertCompatible(release, artifact, folder);
    }
}
