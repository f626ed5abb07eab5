package dev.gyre.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReactorTest {
    @Test
    void buildEndsWithTheModuleThatFinishesLast(@TempDir Path folder) throws IOException {
        var reactor = Reactor.parse(
                folder,
                "[MavenProject: dev.gyre:gyre:1 @ /pom.xml, MavenProject: dev.gyre:gyre-net:1 @ /net/pom.xml,"
                        + " MavenProject: dev.gyre:gyre-s3:1 @ /connectors/s3/pom.xml]");

        assertThat(reactor.finish("gyre-s3")).isFalse();
        assertThat(reactor.finish("gyre-net")).isTrue();
    }

    @Test
    void listInAnUnknownFormFailsTheBuild(@TempDir Path folder) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Reactor.parse(folder, "${reactorProjects}").finish("gyre-net"));
    }
}
