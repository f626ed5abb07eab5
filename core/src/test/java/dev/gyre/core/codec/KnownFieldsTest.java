package dev.gyre.core.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import dev.gyre.core.RefusesUnknownFields;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownFieldsTest {
    sealed interface Msg {
        @RefusesUnknownFields
        record Cas(String key, @JsonAlias("from") Optional<String> expected) implements Msg {}

        @RefusesUnknownFields
        record Get(String key) implements Msg {}
    }

    private static Msg read(String type, String fields) throws MalformedPayload {
        var json = ("{'type':'" + type + "','msg_id':1," + fields + "}")
                .replace('\'', '"')
                .getBytes(StandardCharsets.UTF_8);
        return PayloadTypes.of(Msg.class).read(type, json, 0, json.length);
    }

    @Test
    void componentsAliasesAndTheHeaderAreAccepted() throws MalformedPayload {
        assertThat(read("cas", "'key':'k','from':'v'")).isEqualTo(new Msg.Cas("k", Optional.of("v")));
        assertThat(read("cas", "'key':'k'")).isEqualTo(new Msg.Cas("k", Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cas", "get"})
    void misspeltFieldIsNamed(String type) {
        assertThatThrownBy(() -> read(type, "'key':'k','expect':'v'"))
                .isInstanceOf(MalformedPayload.class)
                .hasMessageContaining("it has no field \"expect\"; its fields are [key");
    }
}
