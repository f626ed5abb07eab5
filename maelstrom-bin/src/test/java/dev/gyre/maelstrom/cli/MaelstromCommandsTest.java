package dev.gyre.maelstrom.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Executables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests the other commands and flags that existing Maelstrom scripts use. */
class MaelstromCommandsTest extends CommandLineTest {
    @Test
    void docWritesDownTheProtocol() throws Exception {
        assertThat(command("doc FOLDER/doc")).isZero();

        assertThat(folder().resolve("doc/protocol.md")).content().contains("| 22 | precondition-failed | yes |");
        assertThat(folder().resolve("doc/workloads.md"))
                .content()
                .contains("## lin-kv", "{\"type\":\"cas\",\"key\":", "\"type\": \"cas_ok\"");
    }

    private Path script(String name) throws Exception {
        var file = folder().resolve(name);
        Files.createDirectories(folder().resolve(name).resolveSibling(""));
        return Executables.write(file, "#!/bin/sh\n");
    }

    /**
     * A link from another folder is resolved, so that a script finds the files next to it. A link next to its target is
     * kept, because the program may depend on the name by which it is called.
     */
    @Test
    void linkFromElsewhereIsFollowedAndOneBesideItsTargetIsAName() throws Exception {
        var target = script("app/launch").toRealPath();
        var name = Files.createSymbolicLink(target.resolveSibling("echo"), Path.of("launch"));
        Files.createDirectory(folder().resolve("bin"));
        var byName = Files.createSymbolicLink(folder().resolve("bin/echo"), name);
        var direct = Files.createSymbolicLink(folder().resolve("bin/node"), Path.of("../app/launch"));

        assertThat(FlagParsers.executable("--bin", byName)).isEqualTo(name);
        assertThat(FlagParsers.executable("--bin", direct)).isEqualTo(target);
        assertThat(FlagParsers.executable("--bin", target)).isEqualTo(target);
    }

    private static TestSettings settings(String... flags) {
        var command = new TestFlags();
        new CommandLine(command).parseArgs(flags);
        return command.simulated("x", new UserNodeClassFlags(), 1, false);
    }

    @Test
    void nodesAreNamedAsInJepsen() throws Exception {
        var file = Files.writeString(folder().resolve("nodes"), "n7\n\n n8 \n");

        assertThat(settings().plan().nodes()).containsExactly("n1", "n2", "n3", "n4", "n5");
        assertThat(settings("--nodes", "a,b", "-n", "n1", "--node", "n2").plan().nodes())
                .containsExactly("a", "b", "n1", "n2");
        assertThat(settings("--nodes-file", file.toString()).plan().nodes()).isEqualTo(List.of("n7", "n8"));
        assertThat(settings("--node", "a", "--node-count", "2").plan().nodes()).containsExactly("n0", "n1");
        assertThat(settings("--availability", "1/2")
                        .availability()
                        .orElseThrow()
                        .okFractionMin())
                .isEqualTo(0.5);
    }
}
