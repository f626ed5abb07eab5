package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;

class VersionTest {
    private static String[] versionOf(Class<?> command) throws Exception {
        var provider = command.getAnnotation(Command.class).versionProvider();
        return provider.getDeclaredConstructor().newInstance().getVersion();
    }

    private static String revision() throws IOException {
        return Pattern.compile("<revision>(.*)</revision>")
                .matcher(Files.readString(Path.of("../pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    @Test
    void commandsReportTheRevisionOfTheRootPom() throws Exception {
        assertThat(versionOf(Maelstrom.class)).containsExactly("Gyre workbench " + revision());
        assertThat(versionOf(JobCommand.class)).containsExactly("Gyre " + revision());
    }
}
