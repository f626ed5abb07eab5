package dev.gyre.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that a command carries text unchanged, or refuses it, whatever the locale is. */
class CommandLineTextTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    private PrintStream outputIn(Charset charset) {
        return StandardOutput.of(new PrintStream(bytes, true, charset));
    }

    @Test
    void argumentThatTheJvmCouldNotDecodeIsRefusedBeforeTheCommandRuns() {
        var keys = new ArrayList<String>();
        var cli = AdminCli.named("kv").withCommand("put KEY", "", run -> keys.addAll(run.operands()));
        var out = outputIn(StandardCharsets.UTF_8);

        int code = cli.run(List.of("put", "M\uFFFD\uFFFDller", "--at", "localhost:1"), Map.of(), out, out);

        assertThat(code).isEqualTo(AdminCli.EXIT_MISUSE);
        assertThat(keys).isEmpty();
        assertThat(bytes.toString(StandardCharsets.UTF_8)).contains("argument 2", "LC_ALL=C.UTF-8");
    }

    @Test
    void outputWithoutALocaleIsUtf8() {
        outputIn(StandardCharsets.US_ASCII).print("Zürich");

        assertThat(bytes.toString(StandardCharsets.UTF_8)).isEqualTo("Zürich");
    }

    @Test
    void outputThatTheLocaleCannotRepresentIsRefused() {
        var out = outputIn(StandardCharsets.ISO_8859_1);
        out.print("Zürich");

        assertThatThrownBy(() -> out.println("Łódź")).hasMessageContaining("ISO-8859-1");
        assertThat(bytes.toString(StandardCharsets.ISO_8859_1)).isEqualTo("Zürich");
    }
}
