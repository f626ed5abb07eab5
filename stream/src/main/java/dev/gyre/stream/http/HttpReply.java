package dev.gyre.stream.http;

import com.sun.net.httpserver.HttpExchange;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.query.QueryMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * An HTTP response.
 *
 * @param status the status code
 * @param type the content type
 * @param body the content, which is never empty
 * @param extraHeaders additional headers
 */
record HttpReply(int status, String type, String body, Map<String, String> extraHeaders) {
    static final int OK = 200;
    static final int BAD_REQUEST = 400;
    static final int UNAUTHORIZED = 401;
    static final int FORBIDDEN = 403;
    static final int NOT_FOUND = 404;
    static final int WRONG_METHOD = 405;
    static final int CONFLICT = 409;
    static final int PRECONDITION_FAILED = 412;
    static final int TOO_LARGE = 413;
    static final int FAILED = 500;
    static final int UNAVAILABLE = 503;
    static final int TIMED_OUT = 504;

    private static final String JSON = "application/json";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
    private static final String SVG = "image/svg+xml";

    /** The header that asks a client to retry after a second. */
    private static final Map<String, String> RETRY_SOON = Map.of("Retry-After", "1");

    private static final JsonRecords<Answer> ANSWERS = JsonRecords.of(Answer.class);
    private static final JsonRecords<SourceStatus> SOURCES = JsonRecords.of(SourceStatus.class);
    private static final JsonRecords<QueryMessage> QUERIES = JsonRecords.of(QueryMessage.class);
    private static final JsonRecords<Problem> PROBLEMS = JsonRecords.of(Problem.class);

    /** Returns the job's answer as JSON, with the matching status code. */
    static HttpReply of(Answer answer) {
        int status = switch (answer) {
            case Answer.Done done -> OK;
            case Answer.Standing standing -> OK;
            case Answer.Refused refused -> CONFLICT;
            case Answer.Failed failed -> FAILED;
            case Answer.Elsewhere elsewhere -> UNAVAILABLE;
        };
        return new HttpReply(status, JSON, line(ANSWERS.encode(answer)), status == UNAVAILABLE ? RETRY_SOON : Map.of());
    }

    /** Returns the job's status as JSON, with the status of its sources in a further field. */
    static HttpReply status(Answer.Standing standing, List<SourceStatus> sources) {
        var json = ANSWERS.toTree(standing);
        var array = json.putArray("sources");
        for (var source : sources) {
            var fields = SOURCES.toTree(source);
            fields.remove("type");
            array.add(fields);
        }
        return new HttpReply(OK, JSON, json + "\n", Map.of());
    }

    /** Returns the answer to a query as JSON, or its error with the status code that a cluster's node would give it. */
    static HttpReply ofQuery(Outcome<QueryMessage.JobQueryOk> outcome) {
        return switch (outcome) {
            case Outcome.Ok<QueryMessage.JobQueryOk>(var answer) ->
                new HttpReply(OK, JSON, line(QUERIES.encode(answer)), Map.of());
            case Outcome.Failed<QueryMessage.JobQueryOk>(var error) -> problem(statusOf(error.code()), error.text());
            case Outcome.Unknown<QueryMessage.JobQueryOk>(var error) -> problem(FAILED, error.text());
        };
    }

    private static int statusOf(ErrorCode code) {
        if (code.equals(ErrorCode.TEMPORARILY_UNAVAILABLE)) {
            return UNAVAILABLE;
        }
        return code.equals(ErrorCode.PRECONDITION_FAILED) ? PRECONDITION_FAILED : BAD_REQUEST;
    }

    static HttpReply json(String json) {
        return new HttpReply(OK, JSON, json + "\n", Map.of());
    }

    static HttpReply metrics(String text) {
        return new HttpReply(OK, PROMETHEUS, text, Map.of());
    }

    /** Returns an error of the server itself, as a {@link Problem} in JSON. */
    static HttpReply problem(int status, String reason) {
        return problem(status, reason, status == UNAVAILABLE ? RETRY_SOON : Map.of());
    }

    static HttpReply problem(int status, String reason, Map<String, String> extraHeaders) {
        return new HttpReply(status, JSON, line(PROBLEMS.encode(new Problem(reason))), extraHeaders);
    }

    static HttpReply text(String text) {
        return new HttpReply(OK, TEXT, text, Map.of());
    }

    /** Returns the live page, which polls the status from the browser. */
    static HttpReply page() {
        try (var html =
                Objects.requireNonNull(HttpReply.class.getResourceAsStream("page.html"), "the jar lacks page.html")) {
            return new HttpReply(
                    OK, "text/html; charset=utf-8", new String(html.readAllBytes(), StandardCharsets.UTF_8), Map.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static HttpReply drawing(String svg) {
        return new HttpReply(OK, SVG, svg, Map.of());
    }

    /** Appends a line break, so that the output of {@code curl} ends its line. */
    private static String line(byte[] json) {
        return new String(json, StandardCharsets.UTF_8) + "\n";
    }

    /** Sends the response. The caller closes the exchange, and deals with any unread request body. */
    void send(HttpExchange exchange) throws IOException {
        var headers = exchange.getResponseHeaders();
        headers.set("Content-Type", type);
        headers.set("Cache-Control", "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        extraHeaders.forEach(headers::set);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.getResponseBody().flush();
    }
}
