package dev.gyre.replica.wire;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The answer to one copy of a command. Sessions store {@link Applied} and {@link Refused} in their binary form. */
public sealed interface Answer {
    /** The machine's reply, with the {@linkplain dev.gyre.replica.Context#index index} of the command. */
    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    record Applied(long index, byte[] reply) implements Answer {}

    /** A refusal that every copy of the command gets. */
    record Refused(int code, String text) implements Answer {
        public static Refused by(ErrorCode code, String text) {
            return new Refused(code.value(), text);
        }

        /** Returns the error for the application, which is definite unless the command was applied. */
        public RpcError toError() {
            var error = new ErrorCode(code);
            if (error.definite()) {
                return new RpcError(error, ProblemTag.read(text));
            }
            boolean isInDoubt = error.equals(ErrorCode.TIMEOUT) || error.equals(ErrorCode.CRASH);
            return isInDoubt ? new RpcError(error, text) : RpcError.definite(error, text);
        }
    }

    /** A final error of this copy, which says nothing about earlier ones. */
    record Rejected(int code, String text) implements Answer {
        public static Rejected by(RpcError error) {
            return new Rejected(error.code().value(), ProblemTag.write(error, Integer.MAX_VALUE));
        }

        public RpcError toError() {
            return new Refused(code, text).toError();
        }
    }

    /**
     * A copy that was not applied, and has to be sent again.
     *
     * @param isFull whether the session has no room for more answers. If not, its predecessor is missing.
     */
    record Postponed(boolean isFull) implements Answer {}

    /** A copy that was not applied because its session has ended. An earlier copy may have been. */
    record Expired() implements Answer {}

    /** Returns the size that {@link #write} usually takes. */
    default int sizeBytes() {
        return 1 + Long.BYTES + Integer.BYTES + (this instanceof Applied applied ? applied.reply.length : 0);
    }

    /** Writes a tag and the components. No tag is the brace with which an answer in JSON begins. */
    static void write(Answer answer, DataOutput out) throws IOException {
        switch (answer) {
            case Applied(long index, var reply) -> {
                out.writeByte(1);
                out.writeLong(index);
                Binary.writeBytes(reply, out);
            }
            case Refused(int code, var text) -> writeError(2, code, text, out);
            case Rejected(int code, var text) -> writeError(3, code, text, out);
            case Postponed(boolean isFull) -> out.writeByte(isFull ? 4 : 5);
            case Expired() -> out.writeByte(6);
        }
    }

    private static void writeError(int tag, int code, String text, DataOutput out) throws IOException {
        out.writeByte(tag);
        out.writeInt(code);
        Binary.writeText(text, out);
    }

    static Answer read(ByteBuffer in) {
        byte tag = in.get();
        return switch (tag) {
            case 1 -> new Applied(in.getLong(), Binary.readBytes(in));
            case 2 -> new Refused(in.getInt(), Binary.readText(in));
            case 3 -> new Rejected(in.getInt(), Binary.readText(in));
            case 4, 5 -> new Postponed(tag == 4);
            case 6 -> new Expired();
            default -> throw new IllegalArgumentException("an answer has the unknown tag " + tag);
        };
    }
}
