package dev.gyre.replica.wire;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** One place in the sequence of a session's commands, in a message or in the log. */
public sealed interface Command {
    /** A command as its codec has encoded it. */
    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    record Sent(byte[] bytes) implements Command {}

    /**
     * The place of a command that must not be applied. It goes through the log like a command, so that the following
     * ones need not wait for it, and so that an earlier copy that was applied keeps its answer.
     */
    record Withheld(int code, String text) implements Command {
        private static final int MAX_TEXT_CHARS = 2000;

        /** Creates a refusal. A long text, which may quote the command, is cut off. */
        public Withheld {
            text = text.length() > MAX_TEXT_CHARS ? text.substring(0, MAX_TEXT_CHARS) : text;
            code = new ErrorCode(code).value();
        }

        public static Withheld by(RpcError error) {
            return new Withheld(error.code().value(), ProblemTag.write(error, MAX_TEXT_CHARS));
        }
    }

    /** Returns the size that {@link #write} takes at most. */
    default int sizeBytes() {
        return switch (this) {
            case Sent(var bytes) -> Integer.BYTES + bytes.length;
            case Withheld(int code, var text) -> 2 * Integer.BYTES + 2 * text.length();
        };
    }

    /** Writes the length and the bytes of a command, or the complement of a code and its text. */
    static void write(Command command, DataOutput out) throws IOException {
        switch (command) {
            case Sent(var bytes) -> Binary.writeBytes(bytes, out);
            case Withheld(int code, var text) -> {
                out.writeInt(~code);
                Binary.writeText(text, out);
            }
        }
    }

    static Command read(ByteBuffer in) {
        int head = in.getInt();
        return head < 0
                ? new Withheld(~head, Binary.readText(in))
                : new Sent(Binary.readBytes(in.position(in.position() - Integer.BYTES)));
    }
}
