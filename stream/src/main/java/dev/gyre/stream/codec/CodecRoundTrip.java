package dev.gyre.stream.codec;

/** Passes a value through a codec. */
final class CodecRoundTrip {
    private CodecRoundTrip() {}

    /** Returns what {@code codec} reads from the bytes that it writes for {@code value}. */
    static <T> T of(Codec<T> codec, T value) {
        var out = new BytesOut();
        codec.write(value, out);
        var in = new BytesIn(out.array(), 0, out.size(), value.getClass().getName());
        var restored = codec.read(in);
        in.end();
        if (restored == null) {
            throw in.malformed("the codec read null");
        }
        return restored;
    }
}
