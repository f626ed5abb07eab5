package dev.gyre.core.codec;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import org.jspecify.annotations.Nullable;

/**
 * The payload of an error reply, which has the type {@code error} in every protocol.
 *
 * @param code the value of an {@link ErrorCode}
 * @param text an explanation for people, or null
 * @param definite true if the sender guarantees that the request had no effect although the code does not say so, and
 *     otherwise null
 * @param problem the code of the {@link Problem} that has caused the error, or null
 */
@JsonTypeName(ErrorBody.TYPE)
public record ErrorBody(
        int code,
        @Nullable String text,
        @Nullable Boolean definite,
        @Nullable String problem) {
    /** The wire name of this payload. */
    public static final String TYPE = "error";

    /** The protocol that consists of this record alone. */
    public static final PayloadTypes<ErrorBody> TYPES = PayloadTypes.of(ErrorBody.class);

    /** Rejects negative codes. */
    public ErrorBody {
        var unused = new ErrorCode(code);
    }

    /** Creates a payload whose code alone says whether it is definite. */
    public ErrorBody(int code, @Nullable String text) {
        this(code, text, null, null);
    }

    /** Returns the payload that represents {@code error}. */
    public static ErrorBody of(RpcError error) {
        boolean isDeclared = error.isDefinite() && !error.code().definite();
        var cause = error.problem().code();
        return new ErrorBody(
                error.code().value(),
                error.text(),
                isDeclared ? true : null,
                cause.equals(Problem.UNCLASSIFIED) ? null : cause);
    }

    /** Converts this payload to an exception. A timeout or a crash is indefinite whatever the sender claims. */
    public RpcError toError() {
        var kind = new ErrorCode(code);
        var explanation = text == null ? "" : text;
        boolean isDeclared =
                Boolean.TRUE.equals(definite) && !kind.equals(ErrorCode.TIMEOUT) && !kind.equals(ErrorCode.CRASH);
        var cause = new Problem(problem == null ? Problem.UNCLASSIFIED : problem, explanation);
        return isDeclared ? RpcError.definite(kind, explanation) : new RpcError(kind, cause);
    }
}
