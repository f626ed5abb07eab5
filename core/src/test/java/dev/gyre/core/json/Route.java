package dev.gyre.core.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.codec.ObjectCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.Supplier;

/** The ways in which a state becomes a snapshot, which must all give the same results. */
enum Route {
    JSON,
    BINARY,
    TRANSCODED,
    FROZEN;

    <S> byte[] encode(ObjectCodec<S> codec, S state) throws IOException {
        return switch (this) {
            case JSON -> codec.encode(state);
            case BINARY -> {
                var encoded = codec.encodeBinary(state);
                encoded.verify();
                var out = new ByteArrayOutputStream();
                encoded.writeTo(out);
                assertThat(encoded.length()).isEqualTo(out.size());
                yield out.toByteArray();
            }
            case TRANSCODED -> StateCodec.toJsonSnapshot(BINARY.encode(codec, state));
            case FROZEN ->
                BINARY.encode(codec, codec.freeze(state).map(Supplier::get).orElse(state));
        };
    }

    <S> byte[] encode(StateCodec<S> codec, S state) throws IOException, UnrestorableStateException {
        return this == JSON ? codec.encode(state) : encode(codec.asObjectCodec(), state);
    }
}
