package dev.gyre.stream.routes;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.JobProblem;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The response to a {@link JobRoute}.
 *
 * @param body the content, which is never empty
 * @param headers further headers, beyond those that every response of the server has
 */
@JsonTypeName("job_route_ok")
public record RouteReply(int status, String contentType, String body, SortedMap<String, String> headers)
        implements RouteMessage {
    public static final int OK = 200;
    public static final int BAD_REQUEST = 400;
    public static final int UNAUTHORIZED = 401;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    public static final int WRONG_METHOD = 405;
    public static final int CONFLICT = 409;
    public static final int PRECONDITION_FAILED = 412;
    public static final int TOO_LARGE = 413;
    public static final int FAILED = 500;
    public static final int UNAVAILABLE = 503;
    public static final int TIMED_OUT = 504;

    static final JsonRecords<Answer> ANSWERS = JsonRecords.of(Answer.class);

    /** Returns a successful response. */
    public static RouteReply of(String contentType, String body) {
        return new RouteReply(OK, contentType, body, Collections.emptySortedMap());
    }

    /** Returns JSON with a line break, so that the output of {@code curl} ends its line. */
    static RouteReply json(int status, Object json) {
        var reply = new RouteReply(status, "application/json", json + "\n", Collections.emptySortedMap());
        return status == UNAVAILABLE ? reply.withHeader("Retry-After", "1") : reply;
    }

    /** Returns the job's answer as JSON, with the matching status code. */
    static RouteReply of(Answer answer, Optional<Problem> reason) {
        var json = ANSWERS.toTree(answer);
        reason.ifPresent(problem -> json.put("problem", problem.code()));
        return switch (answer) {
            case Answer.Done done -> json(OK, json);
            case Answer.Standing standing -> json(OK, json);
            case Answer.Refused refused -> json(CONFLICT, json);
            case Answer.Failed failed -> json(FAILED, json);
            case Answer.Elsewhere unknown ->
                problem(
                        TIMED_OUT,
                        JobProblem.JOB_REQUEST_TIMED_OUT.problem(
                                "there is no outcome yet; the request may still be carried out: check the job's status"));
        };
    }

    /** Returns what {@code success} makes of an outcome's value, or else its error. */
    static <T> RouteReply of(Outcome<T> outcome, Function<T, RouteReply> success) {
        return switch (outcome) {
            case Outcome.Ok<T>(var value) -> success.apply(value);
            case Outcome.Failed<T>(var error) -> problem(error);
            case Outcome.Unknown<T>(var error) -> problem(error);
        };
    }

    /** Returns an error of a request that did not reach the job, or that the job did not answer. */
    public static RouteReply problem(int status, String reason) {
        return problem(status, Problem.unclassified(reason));
    }

    /** Returns such an error with the code of its cause. */
    public static RouteReply problem(int status, Problem problem) {
        return json(status, toJson(problem));
    }

    private static ObjectNode toJson(Problem problem) {
        var json = JsonNodeFactory.instance.objectNode().put("type", "problem").put("reason", problem.text());
        return problem.code().equals(Problem.UNCLASSIFIED) ? json : json.put("problem", problem.code());
    }

    /** Returns an error with its code, so that a client can tell it from others that have the same status. */
    public static RouteReply problem(RpcError error) {
        var json = toJson(error.problem());
        return json(statusOf(error), json.put("code", error.code().value()));
    }

    private static int statusOf(RpcError error) {
        var code = error.code();
        if (code.equals(ErrorCode.TEMPORARILY_UNAVAILABLE) || code.equals(ErrorCode.ABORT)) {
            return UNAVAILABLE;
        }
        if (code.equals(ErrorCode.UNAUTHENTICATED) || code.equals(ErrorCode.PERMISSION_DENIED)) {
            return code.value();
        }
        if (code.equals(ErrorCode.TIMEOUT)) {
            return TIMED_OUT;
        }
        return code.equals(ErrorCode.PRECONDITION_FAILED)
                ? PRECONDITION_FAILED
                : error.isDefinite() ? BAD_REQUEST : FAILED;
    }

    public RouteReply withHeader(String name, String value) {
        var all = new TreeMap<>(headers);
        all.put(name, value);
        return new RouteReply(status, contentType, body, all);
    }
}
